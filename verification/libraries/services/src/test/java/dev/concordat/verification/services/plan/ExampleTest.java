package dev.concordat.verification.services.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.pools.JdbcProxy;
import dev.concordat.verification.pools.Pool;
import dev.concordat.verification.pools.Server;
import dev.concordat.verification.services.plan.Plan.Ending;
import dev.concordat.verification.services.plan.Plan.Feature;
import dev.concordat.verification.services.plan.Plan.Option;
import dev.concordat.verification.services.plan.Plan.Repeat;
import dev.concordat.verification.services.plan.Plan.Style;
import dev.concordat.verification.services.plan.Plan.Threading;
import dev.concordat.verification.services.plan.Plan.ValueKind;
import dev.concordat.verification.services.plan.Service.Access;
import dev.concordat.verification.services.plan.Service.Client;
import dev.concordat.verification.services.plan.Service.Setting;
import dev.concordat.verification.services.plan.Step.Action;
import dev.concordat.verification.services.plan.Step.Route;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ExampleTest {

    @Test
    void shrinkingKeepsOnlyWhatTheFailureNeeds() {
        Example large = new Example(
                new Service(
                        Server.MARIADB,
                        Pool.TOMCAT,
                        JdbcProxy.P6SPY,
                        Access.JOOQ,
                        Client.FEIGN,
                        EnumSet.allOf(Setting.class)),
                new Plan(
                        Set.of(Feature.KEY, Feature.OUTBOX),
                        Threading.ASYNC,
                        ValueKind.TIME,
                        Ending.KILL,
                        Style.ANNOTATION,
                        Repeat.SAME,
                        Set.of(Option.BYSTANDER),
                        List.of(
                                new Step(Action.SEND, Route.LOCAL, 1, false),
                                new Step(Action.DEPOSIT, Route.CHAINED_CALL, 0, true))));

        Example small = large.shrink(example -> example.service().pool() == Pool.TOMCAT
                && example.service().has(Setting.CACHES)
                && example.plan().hasStep(Step::isRemote));

        assertThat(small.service())
                .isEqualTo(new Service(
                        Server.POSTGRESQL,
                        Pool.TOMCAT,
                        JdbcProxy.NONE,
                        Access.JDBC_CLIENT,
                        Client.REST_CLIENT,
                        Set.of(Setting.CACHES)));
        assertThat(small.plan())
                .isEqualTo(Plan.of(Threading.CALLER, List.of(new Step(Action.DEPOSIT, Route.CALL, 0, false))));
    }
}
