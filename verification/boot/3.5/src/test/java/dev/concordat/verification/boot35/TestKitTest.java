package dev.concordat.verification.boot35;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionCallback;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.test.CallerTransaction;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.TextMethods;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.grpc.client.GrpcChannelFactory;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Runs the test kit, OkHttp and the servlet of Spring gRPC on Spring Boot 3.5 and JUnit 5. */
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {
            "server.http2.enabled=true",
            "concordat.propagation.hosts=127.0.0.1",
            "concordat.await-completion=10s",
            "dubbo.enabled=false",
            "spring.cloud.compatibility-verifier.enabled=false",
            "spring.flyway.enabled=false"
        })
@ConcordatTest(stubbedCallees = false)
@DirtiesContext
@Tag("slow")
class TestKitTest {

    @AutoClose
    private static final LocalPostgres SERVER = LocalPostgres.start();

    private static final Database DATABASE = SERVER.createDatabase();

    private static final MethodDescriptor<String, String> ADD =
            TextMethods.of(MethodDescriptor.MethodType.UNARY, "Shop/Add");

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        registry.add("spring.datasource.url", DATABASE::url);
        registry.add("spring.datasource.username", DATABASE::user);
        registry.add("spring.datasource.password", DATABASE::password);
    }

    @BeforeEach
    void createTable(@Autowired JdbcClient jdbc) {
        jdbc.sql("create table if not exists orders (item text); delete from orders")
                .update();
    }

    @Test
    void grpcAndOkHttpCallsShareATransaction(@Autowired ApplicationContext context, @LocalServerPort int port)
            throws IOException {
        Channel channel = context.getBean(GrpcChannelFactory.class).createChannel("127.0.0.1:" + port);
        Request request = new Request.Builder()
                .url("http://127.0.0.1:" + port + "/orders")
                .post(okhttp3.RequestBody.create("http", MediaType.get("text/plain")))
                .build();
        GlobalTransactionTemplate global = context.getBean(GlobalTransactionTemplate.class);
        GlobalTransactionCallback<String, IOException> work = transaction -> {
            try (Response response =
                    context.getBean(OkHttpClient.class).newCall(request).execute()) {
                assertThat(response.headers("Vary")).containsExactly("Concordat-Transaction");
            }
            return ClientCalls.blockingUnaryCall(channel, ADD, CallOptions.DEFAULT, "grpc");
        };

        context.getBean(ConcordatTester.class).abortNextCommit();
        assertThatThrownBy(() -> global.execute(work)).isInstanceOf(GlobalTransactionAbortedException.class);
        global.execute(work);

        assertThat(context.getBean(JdbcClient.class)
                        .sql("select item from orders")
                        .query(String.class)
                        .list())
                .containsExactlyInAnyOrder("http", "grpc");
    }

    @Test
    void commitsAndAbortsCallsOfAnEndpoint(@Autowired ConcordatTester concordat, @Autowired JdbcClient jdbc)
            throws Exception {
        CallerTransaction aborted = concordat.begin();
        CallerTransaction committed = concordat.begin();

        aborted.mvc().perform(post("/orders").content("pen"));
        committed.mvc().perform(post("/orders").content("book"));
        aborted.abort();
        committed.commit();

        assertThat(jdbc.sql("select item from orders").query(String.class).list())
                .containsExactly("book");
    }

    @Test
    void retryWithAnIdempotencyKeyReturnsTheFirstResponse(
            @Autowired ConcordatTester concordat, @Autowired Shop shop, @Autowired JdbcClient jdbc) {
        concordat.loseNextCommitResponse();
        assertThatThrownBy(() -> shop.addOnce("book")).isInstanceOf(UnknownOutcomeException.class);

        assertThat(shop.addOnce("book")).isEqualTo(Receipt.response("book"));
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(jdbc.sql("select item from orders")
                                .query(String.class)
                                .list())
                        .containsExactly("book"));
        assertThat(concordat.transactions()).hasSize(1);
    }

    @Test
    void rejectsAnIdempotencyKeyOnAGrpcMethod(@Autowired ApplicationContext context) {
        assertThatThrownBy(() -> context.getAutowireCapableBeanFactory().createBean(KeyedGrpcService.class))
                .hasMessageContaining("send nothing to its StreamObserver");
    }

    static class KeyedGrpcService {
        @GlobalTransactional(idempotencyKey = "#item")
        public void add(String item, StreamObserver<String> response) {}
    }

    record Receipt(Optional<String> item, OffsetDateTime at) {
        static ResponseEntity<List<Receipt>> response(String item) {
            return ResponseEntity.status(201)
                    .header("Location", "/orders/1")
                    .body(List.of(new Receipt(Optional.of(item), OffsetDateTime.parse("2026-01-01T10:00:00+05:30"))));
        }
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @RestController
    static class Shop {
        private final JdbcClient jdbc;

        Shop(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @Bean
        static OkHttpClient okHttp() {
            return new OkHttpClient();
        }

        @Bean
        static BindableService grpcService(Shop shop) {
            return () -> ServerServiceDefinition.builder("Shop")
                    .addMethod(ADD, ServerCalls.asyncUnaryCall((item, response) -> {
                        shop.add(item);
                        response.onNext("added");
                        response.onCompleted();
                    }))
                    .build();
        }

        @GlobalTransactional(idempotencyKey = "'order:' + #item")
        @Transactional
        public ResponseEntity<List<Receipt>> addOnce(String item) {
            add(item);
            return Receipt.response(item);
        }

        @PostMapping("/orders")
        @Transactional
        public void add(@RequestBody String item) {
            jdbc.sql("insert into orders values (?)").param(item).update();
        }
    }
}
