package dev.concordat.verification.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.chaos.schedule.Fault;
import dev.concordat.verification.chaos.schedule.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SilentAbortsTest {

    @TempDir
    Path logs;

    private void abort(String transaction) throws IOException {
        Files.writeString(
                logs.resolve("n2.log"),
                SilentAborts.MESSAGE + " transaction=" + transaction + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    @Test
    void acceptsOnlyTheAbortsBetweenAFaultOfTheInitiatorAndTheEndOfItsRound() throws IOException {
        abort("of-an-earlier-run");
        SilentAborts aborts = new SilentAborts(logs);

        aborts.beforeFault(new Fault.Pause(Target.COORDINATORS));
        abort("before");
        aborts.beforeFault(new Fault.Kill(List.of(Target.TRANSFER)));
        abort("after");
        assertThat(aborts.endRound(false)).singleElement().asString().endsWith("before");

        aborts.beforeFault(new Fault.Kill(List.of(Target.BANK_A)));
        abort("next-round");
        assertThat(aborts.endRound(false)).singleElement().asString().endsWith("next-round");

        abort("after-an-exit");
        assertThat(aborts.endRound(true)).isEmpty();
    }

    @Test
    void coordinatorLogsTheMessageThatIsSearched() throws IOException {
        assertThat(Path.of("../../coordinator/src/main/java/dev/concordat/coordinator/heartbeat/SilenceDetector.java"))
                .content()
                .contains(SilentAborts.MESSAGE);
    }
}
