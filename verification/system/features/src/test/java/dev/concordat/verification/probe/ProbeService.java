package dev.concordat.verification.probe;

import dev.concordat.participant.autoconfigure.ConcordatProperties;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.ResourceRegistry;
import java.util.List;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Runs a probe service as a separate process, which may be killed at any moment. */
@Configuration(proxyBeanMethods = false)
@Import(ProbeService.Begin.class)
class ProbeService {

    /** The system property with the port of the {@link EventServer}. */
    private static final String DESK = "probe.desk";
    /** The system property with the instance name, which stays the same across restarts. */
    private static final String PLACE = "probe.place";

    /** Starts the service with the properties given as arguments. */
    public static void main(String[] arguments) {
        new SpringApplicationBuilder(ProbeApplication.class, ProbeService.class).run(arguments);
    }

    /** Returns the JVM options that connect such a process to the probe. */
    static List<String> options(EventServer eventServer, String place) {
        return List.of(
                "-D" + DESK + "=" + eventServer.port(),
                "-D" + PLACE + "=" + place,
                "-D" + PlanOptions.PROPERTY + "=" + System.getProperty(PlanOptions.PROPERTY, "whole"),
                "-D" + FaultInjectingProxy.PORT_PROPERTY + "=" + FaultInjectingProxy.PORT,
                "-D" + FaultInjectingProxy.CLOSED_PORT_PROPERTY + "=" + FaultInjectingProxy.CLOSED_PORT);
    }

    /** Returns the name of one incarnation of an instance. */
    static String name(String place, long pid) {
        return place + "/" + pid;
    }

    @Bean
    static EventClient desk() {
        EventClient eventClient = new EventClient(
                Integer.getInteger(DESK),
                name(System.getProperty(PLACE, ""), ProcessHandle.current().pid()));
        Runs.reportTo(eventClient);
        return eventClient;
    }

    /** Takes the place of the starter's bean, which is still needed to register the stateless resources. */
    @Bean
    @Primary
    @DependsOn("concordatPhaseTwo")
    static PhaseTwo phaseTwo(ResourceRegistry resources, EventClient desk, ConcordatProperties properties) {
        return new PhaseTwoKillPoints(
                resources,
                properties.phaseTwo().poolSize(),
                properties.phaseTwo().patience(),
                desk);
    }

    /** The endpoints that begin a plan and report readiness. */
    @RestController
    static class Begin {
        private final Interpreter interpreter;

        Begin(Interpreter interpreter) {
            this.interpreter = interpreter;
        }

        @PostMapping("/begin/{run}/{seed}")
        void begin(@PathVariable("run") String run, @PathVariable("seed") long seed) {
            interpreter.run(PlanOptions.chosen().plan(seed), Runs.of(run));
        }

        @GetMapping("/actuator/health/readiness")
        void ready() {}
    }
}
