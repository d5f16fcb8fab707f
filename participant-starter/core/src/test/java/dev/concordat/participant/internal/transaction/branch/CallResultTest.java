package dev.concordat.participant.internal.transaction.branch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchRequest;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.internal.ReceiptsHeader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CallResultTest {

    private static final String HELD = "'c0';participant=bank;instance='i-1'";
    private static final String RECEIPT = "'c0';sum='0000000000000007';call='c1'";

    @Test
    void successListsItsWorkAndItsOutcomeMarkers() {
        String list = HELD + ", 'c1.1';participant=tax;vote=prepared, 'c1.2';participant=tax;vote=read-only,"
                + " 'c1.00k3';participant=bank;vote=prepared";

        assertThat(result(200, Map.of(BranchesHeader.NAME, list, ReceiptsHeader.NAME, RECEIPT)))
                .contains(new CallResult(
                        List.of(
                                new BranchRequest("c0", "bank", null, null, "i-1"),
                                new BranchRequest("c1.1", "tax", "prepared", null),
                                new BranchRequest("c1.00k3", "bank", "read-only", null)),
                        Map.of(new BranchId("c0"), 7L),
                        null));
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 204, 304})
    void successWithoutWorkCounts(int status) {
        assertThat(result(status, Map.of(BranchesHeader.NAME, ""))).contains(new CallResult(List.of(), Map.of(), null));
    }

    @ParameterizedTest
    @ValueSource(ints = {302, 404, 500})
    void failureOrRedirectIsNotReported(int status) {
        assertThat(result(status, Map.of(BranchesHeader.NAME, HELD))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"200, " + AbortHeader.NAME, "500, " + AbortHeader.NAME, "409, " + CallParameters.REFUSAL_HEADER})
    void abortOrRefusalVetoesWithAnyStatus(int status, String header) {
        assertThat(result(status, Map.of(BranchesHeader.NAME, HELD, header, "'requested';cause='no funds'")))
                .contains(new CallResult(
                        List.of(new BranchRequest("c0", "bank", null, null, "i-1")), Map.of(), "no funds"));
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "'c1';participant=bank;vote=refused;cause='rolled back', rolled back",
                "'c1.1';participant=tax;vote=prepared;cluster='b', another cluster",
                HELD + ", sends no receipts",
                "'c1', malformed"
            })
    void successThatCannotCommitVetoes(String list, String cause) {
        assertThat(result(200, Map.of(BranchesHeader.NAME, list)).orElseThrow().veto())
                .contains(cause);
    }

    @Test
    void successWithoutABranchListVetoes() {
        assertThat(result(200, Map.of()).orElseThrow().veto()).contains("no branch list");
    }

    @Test
    void failureLeavesTheWritingBranchesOfItsClusterBehind() {
        String list = HELD + ", 'c1.1';participant=tax;vote=refused, 'c1.f';participant=tax;vote=read-only,"
                + " 'c1.2';participant=tax;vote=prepared;cluster='b'";

        assertThat(CallResult.leftBehind(
                        OwningCluster.STANDARD, Map.of(BranchesHeader.NAME, list.replace('\'', '"'))::get))
                .containsExactly(
                        new BranchRequest("c0", "bank", null, null, "i-1"),
                        new BranchRequest("c1.1", "tax", null, null));
    }

    private static Optional<CallResult> result(int status, Map<String, String> headers) {
        return CallResult.of(
                new BranchId("c1"),
                OwningCluster.STANDARD,
                status,
                name -> headers.containsKey(name) ? headers.get(name).replace('\'', '"') : null);
    }
}
