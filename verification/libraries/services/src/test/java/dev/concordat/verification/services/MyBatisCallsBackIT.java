package dev.concordat.verification.services;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.pools.JdbcProxy;
import dev.concordat.verification.pools.Pool;
import dev.concordat.verification.pools.Server;
import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.plan.Service.Access;
import dev.concordat.verification.services.plan.Service.Client;
import dev.concordat.verification.services.script.Operation.Action;
import dev.concordat.verification.services.script.Operation.Block;
import dev.concordat.verification.services.script.Operation.Boundary;
import dev.concordat.verification.services.script.Operation.Call;
import dev.concordat.verification.services.script.Operation.Single;
import dev.concordat.verification.services.script.Script;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares with a monolith a method that repeats its queries after a call back has changed their results. */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MyBatisCallsBackIT {

    private final Resources resources = new Resources();
    private Comparison comparison;

    @BeforeAll
    void deploy() throws IOException, SQLException {
        Service service = new Service(
                Server.POSTGRESQL, Pool.HIKARI, JdbcProxy.NONE, Access.MYBATIS, Client.REST_CLIENT, Set.of());
        comparison = new Comparison(service, resources);
    }

    @AfterAll
    void stop() {
        resources.close();
    }

    @ParameterizedTest
    @CsvSource({
        "TRANSACTIONAL, READ_BALANCE, DEPOSIT",
        "TRANSACTIONAL, READ_ITEMS, INSERT",
        "READ_ONLY, READ_BALANCE, DEPOSIT",
        "SUPPORTS, READ_BALANCE, DEPOSIT"
    })
    void repeatedQuerySeesTheWriteOfACallBack(Boundary boundary, Action query, Action write) {
        Single read = new Single(query, 0, 0);
        Block inInitiator =
                new Block(boundary, List.of(read, callBack(0, write, 3), read, callBack(0, write, 4), read));
        Block inCallee = new Block(boundary, List.of(read, callBack(1, write, 3), read));
        Block method = new Block(Boundary.GLOBAL, List.of(inInitiator, new Call(1, List.of(inCallee))));

        assertThat(comparison.run(new Script(0, method, false, false), Duration.ZERO))
                .isEmpty();
    }

    private static Call callBack(int service, Action write, int value) {
        return new Call(2, List.of(new Call(service, List.of(new Single(write, 0, value)))));
    }
}
