package dev.concordat.participant.propagation;

import dev.concordat.participant.BranchRefusedException;
import dev.concordat.participant.internal.branch.AbortCause;
import dev.concordat.participant.internal.context.BranchScope;
import dev.concordat.participant.internal.http.Target;
import dev.concordat.protocol.AbortHeader;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.TransactionHeader;
import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * An outgoing call that has a branch in the global transaction, and records its result. Only the first invocation of
 * {@link #answered} or {@link #lost} counts, because a client that cancels and completes concurrently may report both.
 */
final class EnlistedCall implements OutgoingCall {

    private static final int FIRST_SUCCESS = 200;
    private static final int FIRST_REDIRECT = 300;
    private static final int FIRST_ERROR = 400;
    private static final int BAD_GATEWAY = 502;

    private final OutgoingCalls calls;
    private final BranchScope scope;
    private final BranchId branch;
    private final URI address;
    private final AtomicBoolean ended = new AtomicBoolean();

    EnlistedCall(OutgoingCalls calls, BranchScope scope, BranchId branch, URI address) {
        this.calls = calls;
        this.scope = scope;
        this.branch = branch;
        this.address = address;
    }

    @Override
    public boolean isEnlisted() {
        return true;
    }

    @Override
    public String header() {
        return value().format();
    }

    @Override
    public String headerReportingRedirects() {
        return value().withRedirectsReported().format();
    }

    private TransactionHeader value() {
        return new TransactionHeader(scope.transaction(), scope.timeLeft(), branch)
                .withPrepare(scope.prepare())
                .withCompactBranches()
                .withLocked(scope.hasLocked())
                .withCluster(scope.cluster().parameter());
    }

    @Override
    public void answered(int status, @Nullable List<String> values) {
        if (!ended.compareAndSet(false, true)) {
            return;
        }
        List<String> fields = values == null ? List.of() : values;
        if (fields.isEmpty() && !calls.acceptsStubs()) {
            missing(status);
            return;
        }
        try {
            BranchesHeader header = BranchesHeader.parse(String.join(
                    ", ", fields.stream().filter(value -> !value.isBlank()).toList()));
            BranchesHeader ofThisCluster = scope.echo().check(header, scope.branches());
            if (status < FIRST_ERROR) {
                scope.branches().answered(branch, ofThisCluster);
            } else {
                scope.branches().failed(branch, ofThisCluster);
            }
            header.branches().stream()
                    .filter(entry -> isOfTheCallee(entry.branch().value()))
                    .findFirst()
                    .ifPresent(entry -> calls.remember(address, entry.participant()));
        } catch (IllegalStateException e) {
            throw new BranchRefusedException(
                    scope.transaction(),
                    Target.of(address) + " responded too late: " + e.getMessage()
                            + ". The branches of that call are not part of it. Wait for work on other"
                            + " threads before the method that began the transaction returns",
                    e);
        } catch (IllegalArgumentException e) {
            scope.branches()
                    .setRollbackOnly(
                            "malformed-answer",
                            Target.of(address) + " responded with a " + BranchesHeader.NAME
                                    + " header that is not usable: " + e.getMessage());
            lose(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns whether this is the callee's own branch, or its branch in one of its databases. The suffix of a database
     * branch starts with a letter, while those of the callee's outgoing calls are numbers.
     */
    private boolean isOfTheCallee(String name) {
        String given = branch.value();
        return name.equals(given)
                || (name.length() > given.length() + 1
                        && name.startsWith(given + ".")
                        && Character.isLetter(name.charAt(given.length() + 1)));
    }

    /**
     * Handles a response without the branch list. The callee's work is unknown, so a successful response cannot be part
     * of this transaction.
     */
    private void missing(int status) {
        String answer = Target.of(address) + " returned " + status + " without the header " + BranchesHeader.NAME;
        if (status >= FIRST_SUCCESS && status < FIRST_REDIRECT) {
            scope.branches()
                    .setRollbackOnly(
                            "no-participant",
                            answer + ", so it does not participate in global transactions. Add the starter there. If it"
                                    + " is a participant, it must send the header even without branches (empty, or with"
                                    + " a read-only item), and proxies must forward it. Adding the host to"
                                    + " concordat.propagation.excluded-hosts gives up atomicity: its writes stay when the"
                                    + " transaction aborts");
        } else if (status == BAD_GATEWAY) {
            answer +=
                    ". If the proxy logs 'upstream sent too big header', the branch list exceeded its limit on the size"
                            + " of response headers, 4 KiB by default in nginx: set proxy_buffer_size 16k and proxy_buffers 8 16k,"
                            + " or combine writes in fewer local transactions";
            scope.hint(answer);
        }
        lose(answer);
    }

    @Override
    public BranchRefusedException aborted(AbortHeader abort) {
        scope.branches().setFatal(new AbortCause(abort.reason(), abort.cause()));
        return new BranchRefusedException(
                scope.transaction(), "the call to " + Target.of(address) + " failed: " + abort.cause(), null);
    }

    @Override
    public void lost(String problem) {
        if (ended.compareAndSet(false, true)) {
            lose("no response from " + Target.of(address) + ": " + problem);
        }
    }

    private void lose(String detail) {
        scope.branches().lost(branch, calls.seenAt(address), detail);
    }
}
