package dev.concordat.verification.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.concordat.verification.pools.JdbcProxy;
import dev.concordat.verification.pools.Pool;
import dev.concordat.verification.pools.Server;
import dev.concordat.verification.services.Comparison.Aspect;
import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.plan.Service.Access;
import dev.concordat.verification.services.plan.Service.Client;
import dev.concordat.verification.services.script.Operation;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The negative control: each aspect of the comparison fails if the initiator has only a local transaction. */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MonolithControlIT {

    private static final int INITIATOR = 0;
    private static final int CALLEE = 2;

    private final Resources resources = new Resources();
    private Comparison comparison;

    @BeforeAll
    void deploy() throws IOException, SQLException {
        Service service = new Service(
                Server.POSTGRESQL, Pool.HIKARI, JdbcProxy.NONE, Access.JDBC_CLIENT, Client.REST_CLIENT, Set.of());
        comparison = new Comparison(service, resources);
    }

    @AfterAll
    void stop() {
        resources.close();
    }

    static Stream<Arguments> methods() {
        List<Operation> callBack =
                List.of(action(Action.DEPOSIT), call(new Call(INITIATOR, List.of(local(Action.READ_BALANCE)))));
        return Stream.of(
                arguments("a response shows a missed write", Aspect.RESULT, callBack),
                arguments("a call back misses an earlier write", Aspect.STEPS, callBack),
                arguments("a callee's write survives a failure", Aspect.ROWS, failAfter(Action.INSERT)),
                arguments("a listener runs despite a failure", Aspect.EVENTS, failAfter(Action.PUBLISH)),
                arguments("a message leaves despite a failure", Aspect.MESSAGES, failAfter(Action.SEND)),
                arguments("a cached value survives a failure", Aspect.CACHES, failAfter(Action.DEPOSIT_AND_PUT)));
    }

    private static List<Operation> failAfter(Action action) {
        return List.of(call(local(action)), action(Action.THROW_CHECKED));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("methods")
    void methodDiffersFromTheMonolithOnlyWithoutAGlobalTransaction(String fault, Aspect aspect, List<Operation> body) {
        Block local = new Block(Boundary.TRANSACTIONAL, body);
        Block global = new Block(Boundary.GLOBAL_AND_TRANSACTIONAL, body);

        assertThat(comparison.run(new Script(INITIATOR, local, false, false), Duration.ofSeconds(1)))
                .as(fault)
                .containsKey(aspect);
        assertThat(comparison.run(
                        new Script(INITIATOR, global, false, false),
                        Duration.ofSeconds(Long.getLong("scripts.wait", 30))))
                .isEmpty();
    }

    private static Operation call(Operation operation) {
        return new Call(CALLEE, List.of(operation));
    }

    private static Operation local(Action action) {
        return new Block(Boundary.TRANSACTIONAL, List.of(action(action)));
    }

    private static Operation action(Action action) {
        return new Single(action, action == Action.DEPOSIT_AND_PUT ? Script.CACHED_CUSTOMER : 0, 10);
    }
}
