package dev.concordat.participant.internal.transaction.outgoing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.junit.jupiter.api.Test;

/** Tests which timeouts prove that a client had no connection. */
class ConnectFailuresTest {

    @Test
    void onlyATimeoutWhoseTypeNamesTheConnectCounts() {
        assertThat(ConnectFailures.isCauseOf(new IOException(new ConnectTimeoutException("late"))))
                .isTrue();
        assertThat(ConnectFailures.isCauseOf(new HttpConnectTimeoutException("late")))
                .isTrue();
        assertThat(ConnectFailures.isCauseOf(new SocketTimeoutException("Connect timed out")))
                .isFalse();
        assertThat(ConnectFailures.isCauseOf(new HttpTimeoutException("late"))).isFalse();
    }
}
