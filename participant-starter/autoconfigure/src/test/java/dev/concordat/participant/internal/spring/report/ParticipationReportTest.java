package dev.concordat.participant.internal.spring.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.concordat.participant.internal.spring.participation.Participation;
import dev.concordat.protocol.internal.BuildVersion;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.StaticApplicationContext;
import org.springframework.mock.env.MockEnvironment;

/** Tests the participation report, which is logged at the end of startup and never fails it. */
@ExtendWith(OutputCaptureExtension.class)
class ParticipationReportTest {

    private static final Participation JOINS =
            new Participation("RestClient", "hotels", Participation.Status.PARTICIPATING, "it may");

    private final Logger logger = (Logger) LoggerFactory.getLogger(ParticipationReport.class);

    private final MockEnvironment environment = new MockEnvironment();

    @BeforeEach
    void enableLogging() {
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void resetLogging() {
        logger.setLevel(null);
    }

    private void report(Participation.Source... sources) {
        StaticListableBeanFactory beans = new StaticListableBeanFactory();
        for (int i = 0; i < sources.length; i++) {
            beans.addBean("source" + i, sources[i]);
        }
        new ParticipationReport(beans.getBeanProvider(Participation.Source.class), environment)
                .onApplicationEvent(new ApplicationReadyEvent(
                        new SpringApplication(), new String[0], new StaticApplicationContext(), Duration.ZERO));
    }

    @Test
    void logsTheVersion(CapturedOutput output) {
        report();

        assertThat(output).contains("Concordat started, version=" + BuildVersion.current());
    }

    @Test
    void logsTheEffectiveSettings(CapturedOutput output) {
        environment.setProperty("concordat.propagation.secrets", "a-secret");
        report();
        environment
                .withProperty("concordat.heartbeat-timeout", "off")
                .withProperty("concordat.propagation.accept-tickets", "no")
                .setProperty("concordat.threads.contextless-work", "warn");
        report();

        assertThat(output)
                .contains(
                        "contextlessWork=reject, missingTransactional=reject, acceptTickets=true,"
                                + " undeclaredSessionSettings=reject, mysqlDeadlockDetection=true, heartbeatTimeout=5s",
                        "contextlessWork=warn, missingTransactional=reject, acceptTickets=false,"
                                + " undeclaredSessionSettings=reject, mysqlDeadlockDetection=true, heartbeatTimeout=off")
                .doesNotContain("a-secret");
    }

    @Test
    void logsEachBean(CapturedOutput output) {
        report(() -> List.of(JOINS));

        assertThat(output)
                .contains(
                        "Participation in global transactions, kind=RestClient, bean=hotels, status=participates, reason=it may");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void failingSourceNeitherFailsStartupNorHidesOtherBeans(boolean error, CapturedOutput output) {
        assertThatCode(() -> report(
                        () -> {
                            if (error) {
                                throw new NoClassDefFoundError("of an optional library");
                            }
                            throw new NullPointerException("a mocked client");
                        },
                        () -> List.of(JOINS)))
                .doesNotThrowAnyException();

        assertThat(output).contains("bean=hotels, status=participates");
    }
}
