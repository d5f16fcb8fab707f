package dev.concordat.coordinator.dispatch.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.Samples;
import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TracesTest {

    private static final TransactionId ONE = Samples.id(1);
    private static final TransactionId TWO = Samples.id(2);
    private static final TraceParent TRACE = new TraceParent(1, 1, 1, (byte) 1);
    private static final TraceParent OTHER = new TraceParent(2, 2, 2, (byte) 0);

    @Test
    void singleTraceIsSentInTheHeader() {
        Traces traces = new Traces(Map.of(ONE, TRACE, TWO, TRACE));

        assertThat(traces.header()).isEqualTo(TRACE.toString());
        assertThat(traces.besideTheHeader(ONE)).isNull();
    }

    @Test
    void multipleTracesAreSentWithTheirBranches() {
        Traces traces = new Traces(Map.of(ONE, TRACE, TWO, OTHER));

        assertThat(traces.header()).isIn(TRACE.toString(), OTHER.toString());
        assertThat(traces.besideTheHeader(ONE)).isEqualTo(TRACE.toString());
        assertThat(traces.besideTheHeader(TWO)).isEqualTo(OTHER.toString());
        assertThat(traces.besideTheHeader(Samples.id(3))).isNull();
    }

    @Test
    void sendsNoTraceContextWithoutATrace() {
        Traces traces = new Traces(Map.of());

        assertThat(traces.header()).isNull();
        assertThat(traces.besideTheHeader(ONE)).isNull();
    }
}
