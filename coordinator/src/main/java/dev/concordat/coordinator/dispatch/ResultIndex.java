package dev.concordat.coordinator.dispatch;

import dev.concordat.protocol.BranchResult;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Indexes a response's results by the requested branches. A branch with two contradictory results counts as having
 * none.
 */
final class ResultIndex {

    private ResultIndex() {}

    static Map<BranchKey, BranchResult> of(List<BranchKey> requested, List<BranchResult> results) {
        Map<String, BranchKey> keys = new HashMap<>();
        requested.forEach(key ->
                keys.put(lookupKey(key.transaction().value(), key.branch().value()), key));
        Map<BranchKey, BranchResult> byBranch = new HashMap<>();
        Set<BranchKey> contradicted = new HashSet<>();
        for (BranchResult result : results) {
            BranchKey key = keys.get(lookupKey(result.transaction(), result.branch()));
            if (key == null) {
                continue;
            }
            BranchResult earlier = byBranch.put(key, result);
            if (earlier != null && !earlier.result().equals(result.result())) {
                contradicted.add(key);
            }
        }
        contradicted.forEach(byBranch::remove);
        return byBranch;
    }

    private static String lookupKey(String transaction, String branch) {
        return transaction + "/" + branch;
    }
}
