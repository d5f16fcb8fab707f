package dev.concordat.participant.internal.jdbc.datasource;

import dev.concordat.participant.internal.jdbc.ParticipatingDatabase;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import java.sql.SQLException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks and initializes a registered database, before and after the application's migrations. Not thread-safe. */
final class MemberStartup {

    private static final Logger LOG = LoggerFactory.getLogger(MemberStartup.class);

    private final Members members;
    private final BiConsumer<ParticipatingDatabase, Runnable> start;
    private final Consumer<ParticipatingDatabase> complete;

    MemberStartup(
            Members members,
            BiConsumer<ParticipatingDatabase, Runnable> start,
            Consumer<ParticipatingDatabase> complete) {
        this.members = members;
        this.start = start;
        this.complete = complete;
    }

    /**
     * Initializes a database once, when it is first reached as a primary. Until then the member stays in {@link
     * Members#waiting}.
     */
    void meet(Member member) {
        try {
            member.doctor().requireSupportedAtStart();
            ConnectionMetadata introduction = member.database().introduce();
            if (introduction.pooled()) {
                requireSessions(member);
            }
            if (introduction.standby()) {
                members.waiting().add(member);
                return;
            }
            if (members.settle(member, introduction)) {
                start.accept(member.database(), member.connections()::closeApplication);
            }
            members.waiting().remove(member);
        } catch (SQLException e) {
            if (members.waiting().add(member)) {
                LOG.warn(
                        "A database is unreachable, so its prepared branches"
                                + " cannot be finished yet, dataSource={}, problem={}",
                        member.source(),
                        e.toString());
            }
        } catch (UnfitDatabaseException e) {
            throw e.of(member.source());
        }
    }

    private static void requireSessions(Member member) {
        try {
            member.doctor().requireOwnSessions();
        } catch (SQLException e) {
            LOG.warn(
                    "The database is behind a pooler, which must be in session mode."
                            + " Could not verify its mode, dataSource={}, problem={}",
                    member.source(),
                    e.toString());
        }
    }

    void examine(Member member) {
        if (members.waiting().contains(member) || !members.contains(member)) {
            return;
        }
        try {
            complete.accept(member.database());
            if (member.database()
                    .introduction()
                    .filter(known -> !known.database().hasStableTag())
                    .isPresent()) {
                // A database may get its lasting id together with the fence table.
                member.database().refresh();
            }
            member.doctor().examineAtStart(member.source());
        } catch (UnfitDatabaseException e) {
            throw e.of(member.source());
        }
    }

    /** Initializes the databases that have become reachable as a primary. */
    void examineThoseThatWaited() {
        for (Member member : List.copyOf(members.waiting())) {
            if (member.database().isStandby() || !members.contains(member)) {
                continue;
            }
            try {
                meet(member);
                examine(member);
            } catch (UnfitDatabaseException e) {
                LOG.error(
                        "A database is reachable again but cannot participate in global transactions, problem={}",
                        e.getMessage());
            }
        }
    }
}
