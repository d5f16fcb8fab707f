package dev.concordat.sample.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.concordat.sample.database.SamplePostgres;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Tests transfers with the test kit: an in-memory coordinator, and a stub for both banks. */
@SpringBootTest
@ConcordatTest
@Tag("slow")
class TransfersTest {

    private static final String DATABASE_URL = SamplePostgres.shared().createDatabase("transfers");
    private static final TransferRequest REQUEST = new TransferRequest("bank-a/7", "bank-b/12", "10.00");
    private static HttpServer banks;

    @Autowired
    private ConcordatTester concordat;

    @Autowired
    private TransferController controller;

    @Autowired
    private TransferRepository transfers;

    @BeforeAll
    static void startBanks() throws IOException {
        banks = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        banks.createContext("/accounts", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        banks.createContext("/accounts/99", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().add("Content-Type", "text/html");
            exchange.sendResponseHeaders(502, 0);
            exchange.getResponseBody().write("<h1>Bad Gateway</h1>".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        banks.start();
    }

    @AfterAll
    static void stopBanks() {
        banks.stop(0);
    }

    @DynamicPropertySource
    static void properties(DynamicPropertyRegistry registry) {
        registry.add("spring.datasource.url", () -> DATABASE_URL);
        for (String bank : List.of("bank-a", "bank-b")) {
            registry.add(
                    "transfer.banks." + bank,
                    () -> "http://127.0.0.1:" + banks.getAddress().getPort());
        }
    }

    @Test
    void abortedTransferIsNotRecorded() {
        long before = transfers.count();
        concordat.abortNextCommit();

        assertThat(controller.transfer(REQUEST, null).getBody()).contains("aborted");
        assertThat(transfers.count()).isEqualTo(before);
    }

    @Test
    void errorPageOfAProxyIsReportedAsAnAbort() {
        TransferRequest request = new TransferRequest("bank-a/7", "bank-b/99", "10.00");

        assertThat(controller.transfer(request, null).getBody()).contains("transaction-aborted", "bank-b returned 502");
    }

    @Test
    void rejectionIsStoredWithoutTheCoordinators() {
        concordat.abortNextCommit();
        String first = controller.transfer(REQUEST, "rejected").getBody();

        assertThat(controller.transfer(REQUEST, "rejected").getBody())
                .contains("transaction-aborted")
                .isEqualTo(first);
        assertThat(concordat.transactions()).hasSize(1);
    }

    @Test
    void repeatingATransferWithAnUnknownOutcomeDoesNotBookItTwice() {
        long before = transfers.count();
        concordat.loseNextCommitResponse();

        assertThat(controller.transfer(REQUEST, "key-1").getBody()).contains("outcome-unknown");
        assertThat(controller.transfer(REQUEST, "key-1").getStatusCode().value())
                .isEqualTo(201);
        assertThat(transfers.count()).isEqualTo(before + 1);
    }
}
