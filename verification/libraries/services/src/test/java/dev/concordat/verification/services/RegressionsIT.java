package dev.concordat.verification.services;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.pools.JdbcProxy;
import dev.concordat.verification.pools.Pool;
import dev.concordat.verification.pools.Server;
import dev.concordat.verification.services.plan.Example;
import dev.concordat.verification.services.plan.Plan;
import dev.concordat.verification.services.plan.Plan.Ending;
import dev.concordat.verification.services.plan.Plan.Feature;
import dev.concordat.verification.services.plan.Plan.Option;
import dev.concordat.verification.services.plan.Plan.Repeat;
import dev.concordat.verification.services.plan.Plan.Style;
import dev.concordat.verification.services.plan.Plan.Threading;
import dev.concordat.verification.services.plan.Plan.ValueKind;
import dev.concordat.verification.services.plan.Service;
import dev.concordat.verification.services.plan.Service.Access;
import dev.concordat.verification.services.plan.Service.Client;
import dev.concordat.verification.services.plan.Service.Setting;
import dev.concordat.verification.services.plan.Step;
import dev.concordat.verification.services.plan.Step.Action;
import dev.concordat.verification.services.plan.Step.Route;
import dev.concordat.verification.services.script.Operation;
import dev.concordat.verification.services.script.Script;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs plans that have failed. They are written out, because any change of the generator gives a seed other plans. */
@Tag("campaign")
class RegressionsIT {

    @ParameterizedTest
    @EnumSource(names = {"JPA", "MYBATIS"})
    void cachesServeNeitherUndecidedNorReplacedRows(Access access) {
        Service service = new Service(
                Server.POSTGRESQL,
                Pool.HIKARI,
                JdbcProxy.NONE,
                access,
                Client.REST_CLIENT,
                Set.of(Setting.CACHES, Setting.EARLY_PREPARE));
        List<Step> steps = Stream.of(Action.INSERT, Action.PREFETCH)
                .map(action -> new Step(action, Route.CALL, 0, false))
                .toList();
        try (Runner runner = new Runner()) {
            for (Set<Feature> features : List.of(Set.<Feature>of(), Set.of(Feature.CONVERSATION))) {
                for (Ending ending : List.of(Ending.RETURN, Ending.UNCHECKED_EXCEPTION)) {
                    Plan plan = new Plan(
                            features,
                            Threading.CALLER,
                            ValueKind.RECORD,
                            ending,
                            Style.TEMPLATE,
                            Repeat.NONE,
                            Set.of(Option.BYSTANDER),
                            steps);
                    assertThat(runner.run(new Example(service, plan)))
                            .as("%s", plan)
                            .isEmpty();
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Server.class)
    void rejectsAWriteInTheTransactionOfATestQuery(Server server) {
        Service service = new Service(
                server,
                Pool.DBCP2,
                JdbcProxy.NONE,
                Access.JDBC_CLIENT,
                Client.REST_CLIENT,
                Set.of(Setting.AUTO_COMMIT_OFF, Setting.POOL_CHECKS, Setting.EARLY_PREPARE));
        Plan plan = new Plan(
                Set.of(),
                Threading.COMMON_POOL,
                ValueKind.RECORD,
                Ending.UNCHECKED_EXCEPTION,
                Style.TEMPLATE,
                Repeat.NONE,
                Set.of(),
                List.of(new Step(Action.INSERT, Route.LOCAL, 0, true)));
        try (Runner runner = new Runner()) {
            assertThat(runner.run(new Example(service, plan))).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(Server.class)
    void pipelineNestsInTheLocalTransactionThatWaitsForIt(Server server) {
        Service service =
                new Service(server, Pool.HIKARI, JdbcProxy.NONE, Access.JDBC_CLIENT, Client.REST_CLIENT, Set.of());
        Plan plan = new Plan(
                Set.of(Feature.CONVERSATION),
                Threading.REACTOR,
                ValueKind.RECORD,
                Ending.RETURN,
                Style.TEMPLATE,
                Repeat.NONE,
                Set.of(Option.ENCLOSED),
                List.of(new Step(Action.INSERT, Route.LOCAL, 0, false), new Step(Action.INSERT, Route.LOCAL, 2, true)));
        try (Runner runner = new Runner()) {
            assertThat(runner.run(new Example(service, plan))).isEmpty();
        }
    }

    /** MyBatis queries with {@code execute}, and c3p0 fails if the starter has obtained the same result too. */
    @ParameterizedTest
    @EnumSource(Server.class)
    void myBatisReadsThroughC3p0WithoutALocalTransaction(Server server) {
        Service service = new Service(server, Pool.C3P0, JdbcProxy.NONE, Access.MYBATIS, Client.REST_CLIENT, Set.of());
        Plan plan = new Plan(
                Set.of(),
                Threading.CALLER,
                ValueKind.RECORD,
                Ending.RETURN,
                Style.TEMPLATE,
                Repeat.NONE,
                Set.of(Option.BARE_READS),
                List.of(new Step(Action.READ, Route.LOCAL, 0, false), new Step(Action.INSERT, Route.CALL, 1, false)));
        try (Runner runner = new Runner()) {
            assertThat(runner.run(new Example(service, plan))).isEmpty();
        }
    }

    @Test
    void myBatisCacheKeepsNoRowThatAStatementWithoutALocalTransactionHasReplaced() throws IOException, SQLException {
        Service service = new Service(
                Server.POSTGRESQL,
                Pool.HIKARI,
                JdbcProxy.NONE,
                Access.MYBATIS,
                Client.REST_CLIENT,
                Set.of(Setting.CACHES));
        Operation deposit = new Operation.Single(Operation.Action.DEPOSIT, 0, 10);
        Operation.Block method = new Operation.Block(
                Operation.Boundary.GLOBAL, List.of(deposit, new Operation.Call(1, List.of(deposit))));
        try (Resources resources = new Resources()) {
            Comparison comparison = new Comparison(service, resources);

            assertThat(comparison.run(new Script(0, method, false, true), Duration.ofSeconds(30)))
                    .isEmpty();
        }
    }
}
