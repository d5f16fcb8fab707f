package dev.concordat.verification.chaos.crash;

import com.sun.net.httpserver.HttpServer;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.UnknownOutcomeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** An initiator that writes only its own database, which no service of the sample does. It runs as a process. */
@EnableAutoConfiguration
public class SoleWriterService {

    private final JdbcTemplate jdbc;

    SoleWriterService(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    /** Serves {@code /write?mark}, which writes two rows and returns the outcome. */
    public static void main(String[] arguments) throws IOException {
        ConfigurableApplicationContext context = SpringApplication.run(SoleWriterService.class, arguments);
        SoleWriterService service = context.getBean(SoleWriterService.class);
        int port = context.getEnvironment().getRequiredProperty("server.port", Integer.class);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.setExecutor(Executors.newCachedThreadPool());
        serve(server, "/actuator/health/readiness", mark -> {});
        serve(server, "/write", service::write);
        server.start();
    }

    private static void serve(HttpServer server, String path, Consumer<String> work) {
        server.createContext(path, exchange -> {
            String outcome = "committed";
            try {
                work.accept(String.valueOf(exchange.getRequestURI().getQuery()));
            } catch (UnknownOutcomeException e) {
                outcome = "unknown";
            } catch (RuntimeException e) {
                outcome = "aborted: " + e;
            }
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(outcome.getBytes(StandardCharsets.UTF_8));
            }
        });
    }

    @GlobalTransactional
    public void write(String mark) {
        jdbc.update("insert into marks values (?)", mark);
        jdbc.update("insert into marks values (?)", mark);
    }
}
