package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.client.CoordinatorClient;
import dev.concordat.participant.internal.context.ExpiringCache;
import dev.concordat.participant.internal.jdbc.HeldTransactions;
import dev.concordat.participant.internal.web.Callbacks;
import dev.concordat.participant.internal.web.Holders;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.PrepareMode;
import dev.concordat.protocol.TransactionId;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the instance that holds a local transaction open. The database sessions reveal the instance's name, and the
 * coordinators return its URL.
 */
public final class HeldElsewhere implements Holders {

    private static final Logger LOG = LoggerFactory.getLogger(HeldElsewhere.class);
    private static final Duration BUDGET = Duration.ofSeconds(5);
    private static final int MAX_KNOWN = 1_000;
    private static final Duration KNOWN = Duration.ofSeconds(10);

    private final ParticipantName participant;
    private final PrepareMode prepare;
    private final Supplier<@Nullable DataSourceRegistry> arrivals;
    private final Supplier<CoordinatorClient> coordinators;
    private final ExpiringCache<String, Holder> known = new ExpiringCache<>(MAX_KNOWN, KNOWN, System::nanoTime);

    public HeldElsewhere(
            ParticipantName participant,
            PrepareMode prepare,
            Supplier<@Nullable DataSourceRegistry> arrivals,
            Supplier<CoordinatorClient> coordinators) {
        this.participant = participant;
        this.prepare = prepare;
        this.arrivals = arrivals;
        this.coordinators = coordinators;
    }

    private List<Member> members() {
        DataSourceRegistry present = arrivals.get();
        return present == null ? List.of() : present.members();
    }

    @Override
    public boolean mayHold() {
        return prepare == PrepareMode.ON_REQUEST;
    }

    @Override
    public boolean isHere(TransactionId transaction) {
        return members().stream()
                .anyMatch(member -> member.database().resource().held().holds(transaction));
    }

    @Override
    public Optional<Holder> elsewhere(TransactionId transaction) {
        for (Member member : members()) {
            Optional<String> marked = member.database().resource().holderElsewhere(transaction);
            if (marked.isPresent()) {
                return Optional.of(holder(marked.get()));
            }
        }
        return Optional.empty();
    }

    /** {@code marked} is an instance name, truncated to fit into the name of a database session. */
    private Holder holder(String marked) {
        return known.get(marked).orElseGet(() -> lookUp(marked));
    }

    @Override
    public void isReached(Holder holder) {
        known.put(HeldTransactions.marked(holder.instance()), holder);
    }

    private Holder lookUp(String marked) {
        return coordinators.get().instances(participant, BUDGET).entrySet().stream()
                .filter(instance -> HeldTransactions.isMark(marked, instance.getKey()))
                .findFirst()
                .map(instance -> new Holder(instance.getKey(), base(instance.getValue())))
                .orElseGet(() -> new Holder(marked, null));
    }

    /** Returns the application's base URL, without the callback path. */
    private static @Nullable URI base(String url) {
        if (url.isEmpty()) {
            return null;
        }
        try {
            return URI.create(
                    url.endsWith(Callbacks.PATH) ? url.substring(0, url.length() - Callbacks.PATH.length()) : url);
        } catch (IllegalArgumentException e) {
            LOG.warn("The registered URL of another instance is malformed, url={}", url);
            return null;
        }
    }
}
