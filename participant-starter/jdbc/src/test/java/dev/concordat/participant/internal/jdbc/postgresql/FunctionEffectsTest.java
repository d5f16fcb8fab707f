package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.jdbc.postgresql.FunctionEffects.Definition;
import dev.concordat.participant.testapp.ScriptedDatabase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests detecting from their source text which functions and views may notify. */
class FunctionEffectsTest {

    private static Definition function(String name, String text) {
        return new Definition(name, text, false);
    }

    private static Definition view(String name, String text) {
        return new Definition(name, text, true);
    }

    @Test
    void callerOfANotifierIsANotifier() {
        assertThat(FunctionEffects.closure(
                        FunctionEffects.Definition::notifies,
                        List.of(
                                function("tells", "perform pg_notify('x', '')"),
                                function("passes_on", "select tells()"),
                                view("seen", "select passes_on()"),
                                function("other", "select 1"))))
                .containsExactlyInAnyOrder("tells", "passes_on", "seen");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "begin notify changed; end",
                "notify\nchanged",
                "perform pg_catalog.pg_notify('x', '')",
                "select \"pg_notify\"('x','')",
                "execute 'notify ' || quote_ident(c)",
                "execute format('notify %i', c)",
                "execute $$notify x$$",
                "execute $q$notify x$q$",
                "execute 'notify'||' x'",
            })
    void aFunctionThatCanNotifyIsFound(String text) {
        assertThat(FunctionEffects.closure(FunctionEffects.Definition::notifies, List.of(function("f", text))))
                .containsExactly("f");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select notify_by_mail from settings",
                "select s.notify from settings s",
                "update settings set last_notified = now()",
                "select must_notify(1)",
                "insert into notifyées values (1)",
            })
    void wordThatOnlyContainsNotifyDoesNotMatch(String text) {
        assertThat(FunctionEffects.closure(FunctionEffects.Definition::notifies, List.of(function("f", text))))
                .isEmpty();
    }

    @Test
    void notifyInAViewIsNotACommand() {
        assertThat(FunctionEffects.closure(
                        FunctionEffects.Definition::notifies,
                        List.of(
                                view("settings", "select notify, mail from preferences"),
                                view("calling", "select pg_notify('x'::text, ''::text) as told"))))
                .containsExactly("calling");
    }

    @Test
    void notifierNameInsideALongerWordDoesNotMatch() {
        assertThat(FunctionEffects.closure(
                        FunctionEffects.Definition::notifies,
                        List.of(
                                function("tell", "perform pg_notify('x', '')"),
                                function("f", "select retell(), teller()"))))
                .containsExactly("tell");
    }

    @Test
    void mutuallyRecursiveFunctionsAreScannedOnce() {
        assertThat(FunctionEffects.closure(
                        FunctionEffects.Definition::notifies,
                        List.of(
                                function("ping", "perform pg_notify('x', ''); perform pong()"),
                                function("pong", "perform ping()"))))
                .containsExactlyInAnyOrder("ping", "pong");
    }

    @Test
    void notifiersAreCachedAndReloadedAfterAWhile() {
        AtomicLong now = new AtomicLong();
        ScriptedDatabase server = new ScriptedDatabase("app");
        FunctionEffects functions = new FunctionEffects(server, now::get, Runnable::run);
        functions.refresh();
        assertThat(server.sent()).as("nobody has asked yet").isEmpty();
        assertThat(functions.mayNotify("select Tells()")).isFalse();
        server.returnRows("pg_proc", "name,text,view", new Object[] {"tells", "perform pg_notify('x', '')", false});

        now.addAndGet(Duration.ofMinutes(1).toNanos());
        functions.refresh();
        assertThat(functions.mayNotify("select Tells()")).isFalse();
        now.incrementAndGet();
        functions.refresh();

        assertThat(functions.mayNotify("select Tells()")).isTrue();
        assertThat(functions.mayNotify("select retells()")).isFalse();
        assertThat(server.sent()).hasSize(2);
    }

    @Test
    void refreshUsesOneBackgroundTaskAndKeepsTheListOnFailure() {
        AtomicLong now = new AtomicLong();
        List<Runnable> tasks = new ArrayList<>();
        ScriptedDatabase server = new ScriptedDatabase("app")
                .returnRows("pg_proc", "name,text,view", new Object[] {"tells", "perform pg_notify('x', '')", false});
        FunctionEffects functions = new FunctionEffects(server, now::get, tasks::add);
        assertThat(functions.mayNotify("select tells()")).isTrue();
        server.failOn("pg_proc", "08006");
        now.addAndGet(Duration.ofMinutes(2).toNanos());

        functions.refresh();
        functions.refresh();

        assertThat(server.sent()).hasSize(1);
        assertThat(tasks).hasSize(1);
        tasks.get(0).run();
        assertThat(functions.mayNotify("select tells()")).isTrue();
        now.addAndGet(Duration.ofMinutes(2).toNanos());
        functions.refresh();
        assertThat(tasks).hasSize(2);
    }
}
