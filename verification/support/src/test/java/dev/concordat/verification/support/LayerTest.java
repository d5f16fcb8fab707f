package dev.concordat.verification.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LayerTest {

    @ParameterizedTest
    @CsvSource({
        "sun.nio.ch.Net org.postgresql.core.PGStream dev.concordat.participant.Any, JDBC",
        "dev.concordat.protocol.BranchId dev.concordat.participant.Any org.apache.coyote.Any, STARTER",
        "dev.concordat.coordinator.log.Replica org.apache.ratis.server.Any, LOG",
        "org.apache.ratis.thirdparty.io.netty.Any java.lang.Thread, GRPC",
        "java.util.concurrent.ForkJoinPool java.lang.Thread, THREADS"
    })
    void attributesSampleToInnermostLayer(String stack, Layer layer) {
        assertThat(Layer.of(Stream.of(stack.split(" ")))).isEqualTo(layer);
    }
}
