package dev.concordat.participant.internal.feature.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.coordinator.client.ParticipantDirectory.Registration;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.verification.support.ClosedPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class SiblingCheckTest {

    private final List<Registration> registered = new ArrayList<>();
    private final SiblingCheck check = new SiblingCheck(
            new Identity(new Gid.Owner("concordat", new ParticipantName("stock")), "self", "self", null),
            () -> registered);

    @Test
    void runningSiblingThatIsUnreachableIsReportedOnceUntilItIsGone(CapturedOutput log) {
        runWith(ClosedPort.URL, "process-1", "first lease");
        assertThat(check.unreachable()).isEmpty();

        runWith(ClosedPort.URL, "process-1", "second lease");
        runWith(ClosedPort.URL, "process-1", "third lease");
        assertThat(check.unreachable()).containsOnlyKeys(ClosedPort.URL);
        assertThat(log.getAll()).containsOnlyOnce("Cannot reach another instance");

        registered.remove(1);
        check.run();
        assertThat(check.unreachable()).isEmpty();
    }

    @Test
    void killedSiblingIsNotReportedWhileItsLeaseLasts() {
        runWith(ClosedPort.URL, "process-1", "first lease");
        runWith(ClosedPort.URL, "process-1", "first lease");

        assertThat(check.unreachable()).isEmpty();
    }

    @Test
    void eachProcessOfASiblingGetsOneConnection() throws IOException {
        try (ServerSocketChannel server =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            for (String process : List.of("process-1", "process-1", "process-2", "process-2")) {
                runWith("http://127.0.0.1:" + server.socket().getLocalPort() + "/concordat", process, "lease");
            }

            server.socket().setSoTimeout(30_000);
            server.socket().accept().close();
            server.socket().accept().close();
            server.configureBlocking(false);
            assertThat(server.accept()).isNull();
        }
    }

    private void runWith(String url, String channel, String lease) {
        registered.clear();
        registered.add(new Registration("self", ClosedPort.URL + "/self", "self", lease));
        registered.add(new Registration("other", url, channel, lease));
        check.run();
    }
}
