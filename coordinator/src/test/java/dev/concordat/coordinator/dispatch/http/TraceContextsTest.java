package dev.concordat.coordinator.dispatch.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.Samples;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TraceContextsTest {

    private static final TransactionId ONE = Samples.id(1);
    private static final TransactionId TWO = Samples.id(2);
    private static final TraceParent TRACE = new TraceParent(1, 1, 1, (byte) 1);
    private static final TraceParent OTHER = new TraceParent(2, 2, 2, (byte) 0);

    @Test
    void singleTraceIsSentInTheHeader() {
        TraceContexts traceContexts = new TraceContexts(Map.of(ONE, TRACE, TWO, TRACE));

        assertThat(traceContexts.header()).isEqualTo(TRACE.toString());
        assertThat(traceContexts.forBranch(ONE)).isNull();
    }

    @Test
    void multipleTracesAreSentWithTheirBranches() {
        TraceContexts traceContexts = new TraceContexts(Map.of(ONE, TRACE, TWO, OTHER));

        assertThat(traceContexts.header()).isIn(TRACE.toString(), OTHER.toString());
        assertThat(traceContexts.forBranch(ONE)).isEqualTo(TRACE.toString());
        assertThat(traceContexts.forBranch(TWO)).isEqualTo(OTHER.toString());
        assertThat(traceContexts.forBranch(Samples.id(3))).isNull();
    }

    @Test
    void sendsNoTraceContextWithoutATrace() {
        TraceContexts traceContexts = new TraceContexts(Map.of());

        assertThat(traceContexts.header()).isNull();
        assertThat(traceContexts.forBranch(ONE)).isNull();
    }
}
