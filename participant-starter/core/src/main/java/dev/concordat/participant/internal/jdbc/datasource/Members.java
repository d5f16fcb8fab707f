package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.Databases;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;

/** The registered databases, each reached through one DataSource. Changes must be made by one thread at a time. */
final class Members {

    private final Databases databases;
    private final List<Member> members = new CopyOnWriteArrayList<>();
    private final Set<Member> waiting = new LinkedHashSet<>();

    Members(Databases databases) {
        this.databases = databases;
    }

    /** Returns a snapshot, standbys included. */
    List<Member> all() {
        return List.copyOf(members);
    }

    /** Returns the members that have not been reached as a primary yet. The set is live. */
    Set<Member> waiting() {
        return waiting;
    }

    void add(Member member) {
        members.add(member);
        databases.add(member.database());
    }

    boolean contains(Member member) {
        return members.contains(member);
    }

    @SuppressWarnings("ReferenceEquality") // DataSources are compared by identity, regardless of their equals method.
    boolean isKnown(DataSource leaf) {
        DataSource bottom = DataSourceChain.bottom(leaf);
        return members.stream()
                .anyMatch(member -> DataSourceChain.bottom(member.connections().plain()) == bottom);
    }

    /**
     * Keeps one resource per database and role: a second DataSource for the same pair needs no phase-two connections of
     * its own. Returns false if this member was removed as a duplicate.
     */
    boolean settle(Member member, ConnectionMetadata introduction) {
        for (Member other : List.copyOf(members)) {
            if (other.database().equals(member.database()) || !isCopyWithSameRole(other, introduction)) {
                continue;
            }
            // The other member's metadata may predate a restart or a failover.
            boolean running = other.database().refresh() && !other.database().isStandby();
            boolean same = running
                    && other.database()
                            .introduction()
                            .filter(its -> its.database().equals(introduction.database()))
                            .isPresent();
            if (other.connections().isOrphan() && (same || !running)) {
                leave(other);
            } else if (same) {
                leave(member);
                return false;
            }
        }
        return true;
    }

    private static boolean isCopyWithSameRole(Member other, ConnectionMetadata introduction) {
        return other.database()
                .introduction()
                .filter(its -> its.database().sharesOriginWith(introduction.database()))
                .filter(its -> its.role().equals(introduction.role()))
                .isPresent();
    }

    void leave(Member superfluous) {
        members.remove(superfluous);
        waiting.remove(superfluous);
        databases.remove(superfluous.database());
        superfluous.connections().close();
    }
}
