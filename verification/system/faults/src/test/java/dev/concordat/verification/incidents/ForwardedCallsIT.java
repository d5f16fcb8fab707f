package dev.concordat.verification.incidents;

import static dev.concordat.verification.incidents.ScriptServices.call;
import static dev.concordat.verification.incidents.ScriptServices.withItems;
import static dev.concordat.verification.site.ServiceProcess.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.transaction.context.Signatures;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionHeader;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Http;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.TestCa;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a forwarded call keeps, between two instances with Spring Security and mutual TLS. The test is the initiator. */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ForwardedCallsIT {

    private static final String FORM = "application/x-www-form-urlencoded";

    private final TestCa authority = TestCa.named("private");
    private final HttpClient http = new Http(LIMIT, authority.issue("customer").sslContext(authority)).client();
    private final Signatures signatures = new Signatures(List.of(ScriptServices.SECRET), false, InstantSource.system());
    private final ScriptServices services =
            new ScriptServices(SharedServers.shared().coordinator());
    private final AtomicInteger numbers = new AtomicInteger();
    private JavaProcess withBundle;
    private JavaProcess withoutBundle;
    private TransactionId transaction;

    ForwardedCallsIT() throws IOException {}

    @BeforeAll
    void start(@TempDir Path files) throws IOException {
        authority.issue("instance").write(files, "own");
        Map<String, String> settings = new HashMap<>(Map.of(
                "spring.main.sources",
                TenantEndpoint.class.getName(),
                "spring.autoconfigure.exclude",
                "",
                "server.request.header.forwarded.strategy",
                "framework",
                "server.request.header.forwarded.naming",
                "rfc-7239",
                "server.ssl.bundle",
                "own",
                "server.ssl.client-auth",
                "need",
                "spring.ssl.bundle.pem.own.keystore.certificate",
                files.resolve("own.crt").toString(),
                "spring.ssl.bundle.pem.own.keystore.private-key",
                files.resolve("own.key").toString(),
                "spring.ssl.bundle.pem.own.truststore.certificate",
                Files.writeString(files.resolve("ca.crt"), authority.pem()).toString()));
        Database rows = withItems(SharedServers.shared().createDatabase("forwarding"));
        withoutBundle = services.start(rows, settings);
        settings.put("concordat.participant.forwarding.ssl-bundle", "own");
        withBundle = services.start(rows, settings);
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(services.send(
                                        "GET",
                                        SharedServers.shared().coordinator().resolve("/v1/participants"))
                                .join())
                        .contains(url(withBundle), url(withoutBundle)));
    }

    @AfterEach
    void abort() {
        services.send(
                        "POST",
                        SharedServers.shared().coordinator().resolve("/v1/transactions/" + transaction + "/abort"))
                .join();
    }

    @AfterAll
    void stop() {
        services.close();
        http.shutdownNow();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void holderSeesTheOriginalHostClientAndForm(boolean chunked) throws Exception {
        holdAt(withoutBundle);
        HttpRequest.BodyPublisher form = HttpRequest.BodyPublishers.ofString("amount=5&amount=%E2%82%AC+%26");

        assertThat(post(
                        withBundle,
                        "/tenant?amount=1",
                        FORM,
                        chunked ? HttpRequest.BodyPublishers.fromPublisher(form) : form))
                .isEqualTo("200 tenant-a.example http://tenant-a.example/tenant customer [1, 5, € &] "
                        + withoutBundle.url().getPort());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void bodyThatCannotBeReproducedIsRefused(boolean chunked) throws Exception {
        holdAt(withoutBundle);
        HttpRequest.BodyPublisher upload = HttpRequest.BodyPublishers.ofString("amount,5");

        assertThat(post(
                        withBundle,
                        "/tenant",
                        "text/csv",
                        chunked ? HttpRequest.BodyPublishers.fromPublisher(upload) : upload))
                .startsWith("409")
                .contains("an earlier filter has read");
    }

    @Test
    void multipartBodyArrivesOrIsRefused() throws Exception {
        holdAt(withoutBundle);
        String type = "multipart/form-data; boundary=x";
        HttpRequest.BodyPublisher parts = HttpRequest.BodyPublishers.ofString(
                "--x\r\nContent-Disposition: form-data; name=\"amount\"\r\n\r\n5\r\n--x--\r\n");

        assertThat(post(withoutBundle, "/tenant", type, parts)).contains("[5]");
        assertThat(post(withBundle, "/tenant", type, parts)).containsAnyOf("[5]", "an earlier filter has read");
    }

    @Test
    void failedHandshakeIsARefusalThatNamesTheSetting() throws Exception {
        holdAt(withBundle);

        assertThat(post(withoutBundle, "/tenant", FORM, HttpRequest.BodyPublishers.noBody()))
                .startsWith("409")
                .contains("forwarding.ssl-bundle");
    }

    private void holdAt(JavaProcess instance) throws Exception {
        transaction = TransactionId.of(System.currentTimeMillis(), new byte[TransactionId.RANDOM_BYTES]);
        assertThat(post(instance, "/rows/" + numbers.get(), FORM, HttpRequest.BodyPublishers.noBody()))
                .startsWith("200");
    }

    private String post(JavaProcess instance, String path, String type, HttpRequest.BodyPublisher body)
            throws Exception {
        TransactionHeader call = new TransactionHeader(
                        transaction, LIMIT, new BranchId(String.valueOf(numbers.incrementAndGet())))
                .withPrepare(PrepareMode.ON_REQUEST);
        HttpRequest request = HttpRequest.newBuilder(URI.create(url(instance) + path))
                .header(
                        TransactionHeader.NAME,
                        signatures.sign(TransactionHeader.NAME, call.format() + ";rules=single-transaction"))
                .header("Forwarded", "proto=http;host=" + TenantEndpoint.HOST + ";for=" + TenantEndpoint.CLIENT)
                .header("Content-Type", type)
                .POST(body)
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private static String url(JavaProcess instance) {
        return "https://127.0.0.1:" + instance.url().getPort();
    }
}
