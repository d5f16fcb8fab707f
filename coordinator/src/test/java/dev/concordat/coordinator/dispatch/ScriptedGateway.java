package dev.concordat.coordinator.dispatch;

import dev.concordat.protocol.BranchResult;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

/** A gateway that returns a scripted result for each URL. A URL can also hang until the call is interrupted. */
final class ScriptedGateway implements Gateway {

    final List<ParticipantCall> sent = new CopyOnWriteArrayList<>();
    final List<String> interrupted = new CopyOnWriteArrayList<>();
    final Map<String, Script> scripts = new ConcurrentHashMap<>();

    interface Script {
        CallResult respond(List<BranchKey> branches) throws InterruptedException;
    }

    static Script returning(String word) {
        return branches -> new CallResult.Responded(branches.stream()
                .map(key ->
                        new BranchResult(key.transaction().value(), key.branch().value(), word, null))
                .toList());
    }

    static Script hang() {
        return branches -> {
            new CountDownLatch(1).await();
            throw new AssertionError("nobody opens the latch");
        };
    }

    @Override
    public CallResult post(ParticipantCall participantCall) {
        String baseUrl = participantCall.address();
        sent.add(participantCall);
        try {
            return scripts.getOrDefault(baseUrl, returning("done")).respond(participantCall.branches());
        } catch (InterruptedException ended) {
            interrupted.add(baseUrl);
            return new CallResult.NoResponse("interrupted");
        }
    }
}
