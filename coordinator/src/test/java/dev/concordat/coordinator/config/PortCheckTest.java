package dev.concordat.coordinator.config;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.log.raft.RaftOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;
import org.springframework.boot.web.server.PortInUseException;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;

class PortCheckTest {

    @Test
    void rejectsAPortInUseAndAcceptsAFreeOne() throws IOException {
        RaftOptions.Member self;
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            self = new RaftOptions.Member("n1", "127.0.0.1", taken.getLocalPort());
            assertThatThrownBy(() -> PortCheck.check(self))
                    .isInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContaining("concordat.raft.address");
        }
        assertThatCode(() -> PortCheck.check(self)).doesNotThrowAnyException();
    }

    @Test
    void detectsAnApiPortInUseBeforeOpeningTheLog() throws IOException {
        ServerProperties server = new ServerProperties();
        server.setAddress(InetAddress.getLoopbackAddress());
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            server.setPort(taken.getLocalPort());
            assertThatThrownBy(() -> PortCheck.check(server)).isInstanceOf(PortInUseException.class);
        }
        assertThatCode(() -> PortCheck.check(server)).doesNotThrowAnyException();
        server.setPort(0);
        assertThatCode(() -> PortCheck.check(server)).doesNotThrowAnyException();
    }
}
