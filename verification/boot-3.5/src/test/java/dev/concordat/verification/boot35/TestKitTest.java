package dev.concordat.verification.boot35;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;

import dev.concordat.test.CallerTransaction;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.LocalPostgres;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Runs the test kit on Spring Boot 3.5 and JUnit 5. */
@SpringBootTest(properties = {"spring.cloud.compatibility-verifier.enabled=false", "spring.flyway.enabled=false"})
@ConcordatTest
@DirtiesContext
@Tag("long")
class TestKitTest {

    @AutoClose
    private static final LocalPostgres SERVER = LocalPostgres.start();

    private static final Database DATABASE = SERVER.createDatabase();

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        registry.add("spring.datasource.url", DATABASE::url);
        registry.add("spring.datasource.username", DATABASE::user);
        registry.add("spring.datasource.password", DATABASE::password);
    }

    @Test
    void commitsAndAbortsCallsOfAnEndpoint(@Autowired ConcordatTester concordat, @Autowired JdbcClient jdbc)
            throws Exception {
        jdbc.sql("create table orders (item text)").update();
        CallerTransaction aborted = concordat.begin();
        CallerTransaction committed = concordat.begin();

        aborted.mvc().perform(post("/orders").content("pen"));
        committed.mvc().perform(post("/orders").content("book"));
        aborted.abort();
        committed.commit();

        assertThat(jdbc.sql("select item from orders").query(String.class).list())
                .containsExactly("book");
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @RestController
    static class Shop {
        private final JdbcClient jdbc;

        Shop(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @PostMapping("/orders")
        @Transactional
        public void add(@RequestBody String item) {
            jdbc.sql("insert into orders values (?)").param(item).update();
        }
    }
}
