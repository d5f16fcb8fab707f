package dev.concordat.verification.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;

import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.web.client.MockRestServiceServer;
import org.springframework.test.web.client.response.MockRestResponseCreators;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.client.RestClient;

/** Runs test classes that make the usual mistakes, and checks how they fail. */
@Tag("slow")
class FailingTestsIT {

    private static final String ONLY_FROM_HERE = "is run by FailingTestsIT";

    @Test
    void leftoversFailTheirOwnTestOnly() {
        Map<String, String> failures = run(Careless.class);

        assertThat(failures)
                .containsOnlyKeys(
                        "aNeverDecides()", "bNeverReleases()", "cLeavesAConversationOpen()", "dIsTransactional()");
        assertThat(failures.get("aNeverDecides()")).contains("left prepared or open branches", "commit() or abort()");
        assertThat(failures.get("bNeverReleases()")).contains("releasePhaseTwo()");
        assertThat(failures.get("cLeavesAConversationOpen()")).contains("left prepared or open branches");
        assertThat(failures.get("dIsTransactional()")).contains("could not undo a global commit");
    }

    @Test
    void explainsAnEmbeddedDatabase() {
        assertThat(run(OnH2.class).values()).singleElement().asString().contains("H2, HSQLDB and Derby cannot");
    }

    @Test
    @Tag("slow")
    void explainsAServerThatCannotPrepare() throws SQLException {
        try (LocalPostgres server = LocalPostgres.start()) {
            try (Connection admin = server.admin().connect();
                    Statement statement = admin.createStatement()) {
                statement.execute("alter system set max_prepared_transactions = 0");
            }
            server.stop();
            server.restart();
            OnStockImage.database = server.createDatabase();

            assertThat(run(OnStockImage.class).values())
                    .singleElement()
                    .asString()
                    .contains(".withCommand(");
        }
    }

    @Disabled(ONLY_FROM_HERE)
    @SpringBootTest
    @ConcordatTest(stubbedCallees = false)
    @TestMethodOrder(MethodOrderer.MethodName.class)
    static class Careless extends Shop.OnPostgres {
        @Autowired
        private ConcordatTester concordat;

        @Autowired
        private Shop.Orders orders;

        /** Fails if a prepared branch still has its lock. */
        @AfterEach
        void truncate(@Autowired JdbcClient jdbc) {
            jdbc.sql("do $$ begin set local lock_timeout = '10s'; truncate orders; end $$")
                    .update();
        }

        @Test
        void aNeverDecides() throws Exception {
            concordat.begin().mvc().perform(post("/orders/book"));
            concordat.abortNextCommit();
        }

        @Test
        void bNeverReleases() {
            concordat.holdPhaseTwo();
            orders.place("book", () -> {});
        }

        @Test
        void cLeavesAConversationOpen() throws Exception {
            concordat.begin().asConversation().mvc().perform(post("/orders/book"));
        }

        @Test
        @Transactional
        void dIsTransactional() {
            orders.place("book", () -> {});
        }

        @Test
        void eIsNotAffected() {
            orders.place("book", () -> {});
            assertThat(orders.has("book")).isTrue();
            assertThat(orders.prepared()).isZero();
        }

        @Test
        void fRequiresTheBranchHeader(@Autowired RestClient.Builder builder) {
            MockRestServiceServer.bindTo(builder)
                    .build()
                    .expect(request -> {})
                    .andRespond(MockRestResponseCreators.withSuccess());

            assertThatThrownBy(() -> orders.place(
                            "book",
                            () -> builder.build()
                                    .post()
                                    .uri("http://localhost/stock")
                                    .retrieve()
                                    .toBodilessEntity()))
                    .hasMessageContaining("without the header");
        }
    }

    @Disabled(ONLY_FROM_HERE)
    @SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE)
    @ConcordatTest
    static class OnH2 {
        @Test
        void places(@Autowired Shop.Orders orders) {
            orders.place("book", () -> {});
        }
    }

    @Disabled(ONLY_FROM_HERE)
    @SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE)
    @ConcordatTest
    @DirtiesContext
    static class OnStockImage {
        static @Nullable Database database;

        @DynamicPropertySource
        static void database(DynamicPropertyRegistry registry) {
            Database stock = Objects.requireNonNull(database);
            registry.add("spring.datasource.url", stock::url);
            registry.add("spring.datasource.username", stock::user);
            registry.add("spring.datasource.password", stock::password);
            registry.add("spring.sql.init.mode", () -> "always");
        }

        @Test
        void places(@Autowired Shop.Orders orders) {
            orders.place("book", () -> {});
        }
    }

    /** Returns the stack trace of each failed test. */
    private static Map<String, String> run(Class<?> tests) {
        Map<String, String> failures = new HashMap<>();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(tests))
                                .configurationParameter(
                                        "junit.jupiter.conditions.deactivate", "org.junit.*DisabledCondition")
                                .build(),
                        new TestExecutionListener() {
                            @Override
                            public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                                result.getThrowable().ifPresent(failure -> {
                                    StringWriter trace = new StringWriter();
                                    failure.printStackTrace(new PrintWriter(trace));
                                    failures.put(test.getDisplayName(), trace.toString());
                                });
                            }
                        });
        return failures;
    }
}
