package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.TransactionHeader;
import java.io.IOException;
import org.apache.hc.client5.http.classic.ExecChain;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.core5.http.message.BasicClassicHttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;

class HttpComponentsPropagationTest {

    private final BoundTransaction boundTransaction = new BoundTransaction();
    private final HttpComponentsPropagation propagation = new HttpComponentsPropagation(boundTransaction.calls);
    private final HttpPost request = new HttpPost(BoundTransaction.HOTEL);
    private final ExecChain.Scope scope = Mockito.mock();

    @AfterEach
    void end() {
        boundTransaction.close();
    }

    @Test
    void callSendsItsBranchAndRecordsTheVote() throws Exception {
        propagation.execute(request, scope, (out, chain) -> {
            assertThat(boundTransaction.isHeaderOf(
                            "1",
                            true,
                            out.getFirstHeader(TransactionHeader.NAME).getValue()))
                    .isTrue();
            BasicClassicHttpResponse response = new BasicClassicHttpResponse(200);
            response.setHeader(BranchesHeader.NAME, BoundTransaction.votes("1"));
            return response;
        });

        assertThat(boundTransaction.committed()).containsExactly("1");
    }

    @Test
    void callOpenedByAnOuterAdapterIsUnchanged() throws Exception {
        String header = boundTransaction
                .calls
                .opener()
                .open(BoundTransaction.HOTEL, null)
                .orElseThrow()
                .header();
        request.setHeader(TransactionHeader.NAME, header);

        propagation.execute(request, scope, (out, chain) -> new BasicClassicHttpResponse(200));

        assertThat(request.getFirstHeader(TransactionHeader.NAME).getValue()).isEqualTo(header);
        assertThat(boundTransaction.abortCause()).isEqualTo("none");
    }

    @Test
    void aCallThatFailedCannotBeCommitted() {
        assertThatThrownBy(() -> propagation.execute(request, scope, (out, chain) -> {
                    throw new IOException("reset");
                }))
                .hasMessage("reset");

        assertThat(boundTransaction.abortCause()).isEqualTo("lost-call");
    }
}
