package dev.concordat.verification.lra;

import static org.awaitility.Awaitility.await;
import static org.junit.Assert.assertThrows;

import dev.concordat.verification.support.Ports;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.camel.CamelContext;
import org.apache.camel.CamelExecutionException;
import org.apache.camel.ProducerTemplate;
import org.apache.camel.builder.RouteBuilder;
import org.apache.camel.impl.DefaultCamelContext;
import org.apache.camel.model.SagaPropagation;
import org.apache.camel.service.lra.LRASagaService;
import org.junit.Test;

/** Runs a saga route with Camel's own LRA client. */
public class CamelSagaTest {

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final int port = Ports.free();

    @Test
    public void completesASagaAndCompensatesAFailedOneInReverseOrder() throws Exception {
        try (CamelContext camel = new DefaultCamelContext()) {
            LRASagaService sagas = new LRASagaService();
            sagas.setCoordinatorUrl(CoordinatorCluster.INSTANCE.url());
            sagas.setLocalParticipantUrl("http://127.0.0.1:" + port);
            camel.addService(sagas);
            camel.addRoutes(new TripRoutes());
            camel.start();
            ProducerTemplate producer = camel.createProducerTemplate();

            producer.sendBody("direct:trip", "São Paulo");
            awaitEvents("confirm-flight São Paulo", "confirm-hotel São Paulo");

            assertThrows(CamelExecutionException.class, () -> producer.sendBody("direct:trip", "Atlantis"));
            awaitEvents("cancel-hotel Atlantis", "cancel-flight Atlantis");
        }
    }

    private void awaitEvents(String... expected) {
        await().atMost(CoordinatorCluster.TIMEOUT).until(() -> events, List.of(expected)::equals);
        events.clear();
    }

    private final class TripRoutes extends RouteBuilder {

        @Override
        public void configure() {
            restConfiguration()
                    .component("netty-http")
                    .host("127.0.0.1")
                    .port(port)
                    .endpointProperty("urlDecodeHeaders", "true");
            from("direct:trip")
                    .saga()
                    .timeout(Duration.ofMinutes(10))
                    .to("direct:flight")
                    .to("direct:hotel")
                    .validate(body().isNotEqualTo("Atlantis"));
            for (String step : List.of("flight", "hotel")) {
                from("direct:" + step)
                        .saga()
                        .propagation(SagaPropagation.MANDATORY)
                        .option("city", body())
                        .compensation("direct:cancel-" + step)
                        .completion("direct:confirm-" + step)
                        .log("Booked");
                recordCalls("cancel-" + step);
                recordCalls("confirm-" + step);
            }
        }

        private void recordCalls(String route) {
            from("direct:" + route)
                    .process(exchange ->
                            events.add(route + " " + exchange.getIn().getHeader("city")));
        }
    }
}
