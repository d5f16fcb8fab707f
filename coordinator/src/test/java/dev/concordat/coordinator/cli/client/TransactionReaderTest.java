package dev.concordat.coordinator.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Counts the requests with which an audit reads many transactions. */
class TransactionReaderTest {

    private final NavigableSet<TransactionId> stored = new TreeSet<>();
    private final AtomicInteger requests = new AtomicInteger();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final TransactionReader reader = new TransactionReader(new ClusterClient(
            List.of(URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/")), null));

    TransactionReaderTest() throws IOException {
        server.createContext("/", this::list);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void list(HttpExchange exchange) throws IOException {
        requests.incrementAndGet();
        String query = exchange.getRequestURI().getQuery();
        NavigableSet<TransactionId> older = query.contains("after=")
                ? stored.headSet(new TransactionId(query.replaceAll(".*after=", "")), false)
                : stored;
        List<TransactionId> page = query.matches(".*status=(?!committing).*")
                ? List.of()
                : older.descendingSet().stream().limit(500).toList();
        String items = page.stream()
                .map(id -> "{\"transaction\":\"" + id + "\",\"status\":\"committing\",\"branches\":[],\"timeline\":[]}")
                .collect(Collectors.joining(","));
        String next = page.contains(stored.first()) || page.isEmpty() ? "" : ",\"next\":\"" + page.getLast() + "\"";
        byte[] body = ("{\"items\":[" + items + "]" + next + "}").getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    /** Seven ids share each millisecond, so that pages end inside one. */
    private static List<TransactionId> ids(int count, int step) {
        return IntStream.range(0, count)
                .map(index -> index * step)
                .mapToObj(number ->
                        TransactionId.of(number / 7, new byte[] {0, 0, 0, 0, 0, 0, 0, 0, 0, (byte) (number % 7)}))
                .toList();
    }

    @Test
    void readsFiveHundredTransactionsWithEachRequest() {
        List<TransactionId> wanted = ids(3_000, 1);
        stored.addAll(wanted);

        assertThat(reader.findInPages(wanted).keySet()).isEqualTo(stored);
        assertThat(requests).hasValue(6);
    }

    @Test
    void auditListsMoreUnacknowledgedCommitsThanTheStatusDoes() {
        stored.addAll(ids(TransactionReader.MAX_UNFINISHED + 1, 1));

        TransactionReader.TransactionListing listing = reader.decided(Instant.EPOCH);

        assertThat(listing.truncated()).isFalse();
        assertThat(listing.views().size()).isEqualTo(stored.size());
        assertThat(requests).hasValue(23);
    }

    @Test
    void leavesScatteredTransactionsToSingleRequests() {
        stored.addAll(ids(100_000, 1));

        assertThat(reader.findInPages(ids(1_000, 100))).hasSize(5);
        assertThat(requests).hasValue(1);
    }
}
