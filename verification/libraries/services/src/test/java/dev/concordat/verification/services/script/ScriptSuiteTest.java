package dev.concordat.verification.services.script;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.pools.Pool;
import dev.concordat.verification.pools.Server;
import dev.concordat.verification.services.plan.Service.Access;
import dev.concordat.verification.services.plan.Service.Client;
import dev.concordat.verification.services.plan.Service.Setting;
import dev.concordat.verification.services.script.Operation.Action;
import dev.concordat.verification.services.script.Operation.Block;
import dev.concordat.verification.services.script.Operation.Boundary;
import dev.concordat.verification.services.script.Operation.Call;
import dev.concordat.verification.services.script.Operation.Edit;
import dev.concordat.verification.services.script.Operation.Single;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ScriptSuiteTest {

    @Test
    void fixedSuitesCoverAllPoolsDatabasesLibrariesAndSettings() {
        List<ScriptSuite> suites = ScriptSuite.fixed();

        assertThat(suites.stream().map(suite -> suite.service().pool())).contains(Pool.values());
        assertThat(suites.stream().map(suite -> suite.service().server())).contains(Server.values());
        assertThat(suites.stream().map(suite -> suite.service().access())).contains(Access.values());
        assertThat(suites.stream().map(suite -> suite.service().client())).contains(Client.values());
        for (Setting setting : EnumSet.complementOf(EnumSet.of(Setting.SMALL_POOL, Setting.EARLY_PREPARE))) {
            assertThat(suites.stream().map(suite -> suite.service().has(setting)))
                    .as("%s", setting)
                    .contains(true, false);
        }
    }

    @Test
    void scriptsUseEveryActionAndAnnotationAndCallTheInitiatorBack() {
        String scripts = ScriptSuite.fixed().stream()
                .flatMap(suite -> IntStream.range(0, 25).mapToObj(suite::script))
                .toList()
                .toString();

        assertThat(Action.values()).allMatch(action -> scripts.contains(action + "("));
        assertThat(Boundary.values())
                .allMatch(boundary -> boundary == Boundary.NONE || scripts.contains(boundary + "["));
        assertThat(scripts).contains("CALL 0", "CALL 1", "CALL 2");
    }

    @ParameterizedTest
    @EnumSource(names = {"JPA", "JPA_OPEN_IN_VIEW"})
    void mostJpaScriptsHaveBothAnnotationsAndSomeChangeAnEntityAroundACall(Access access) {
        List<Block> methods = ScriptSuite.fixed().stream()
                .filter(suite -> suite.service().access() == access)
                .flatMap(suite -> IntStream.range(0, 25).mapToObj(suite::script))
                .map(Script::method)
                .toList();

        assertThat(methods)
                .filteredOn(method -> method.boundary() == Boundary.GLOBAL_AND_TRANSACTIONAL)
                .hasSizeGreaterThan(methods.size() / 2)
                .flatMap(Block::body)
                .hasAtLeastOneElementOfType(Edit.class);
    }

    @Test
    void seedAndIndexDetermineTheScript() {
        assertThat(ScriptSuite.of(7).script(3))
                .isEqualTo(ScriptSuite.of(7).script(3))
                .isNotEqualTo(ScriptSuite.of(7).script(4));
    }

    @Test
    void simplerScriptsLackOneOptionOrOperation() {
        Call call = new Call(1, List.of(new Single(Action.SEND, 0, 1)));
        Script script = new Script(0, new Block(Boundary.GLOBAL, List.of(call)), true, false);

        assertThat(script.simpler().map(Script::toString))
                .containsExactly(
                        "service 0 GLOBAL[CALL 1[SEND(0, 1)]]",
                        "service 0 GLOBAL[] with warm caches",
                        "service 0 GLOBAL[CALL 1[]] with warm caches");
    }
}
