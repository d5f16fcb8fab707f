package dev.concordat.participant.internal.jdbc.connection;

import dev.concordat.participant.internal.jdbc.conversation.Inspection;
import dev.concordat.participant.internal.jdbc.conversation.SessionState;
import dev.concordat.participant.internal.jdbc.database.Databases.Location;
import dev.concordat.participant.internal.jdbc.dialect.BorrowedConnection;
import dev.concordat.participant.internal.jdbc.dialect.ConnectionMetadata;
import dev.concordat.participant.internal.jdbc.dialect.SessionProfile;
import dev.concordat.participant.internal.jdbc.dialect.SessionVariables;
import dev.concordat.participant.internal.jdbc.dialect.SqlRules;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.protocol.TransactionId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where one application connection leads. That must not change when a conversation replaces the physical connection,
 * although a routing DataSource may choose another target by then.
 */
final class ConnectionRoute {

    private final BranchEnlistment enlistment;
    private @Nullable PoolProfiles poolProfiles;
    private @Nullable DirectPool pool;
    private SessionState session = SessionState.INITIAL;

    /** Whether SQL has changed a part of the profile, which then differs from that of the pool's other connections. */
    private boolean hasOwnProfile;

    /** Where the connection led when it last joined a held transaction. */
    private Location.@Nullable Found location;

    private @Nullable SessionProfile profile;
    private @Nullable TransactionId profiledIn;

    ConnectionRoute(BranchEnlistment enlistment) {
        this.enlistment = enlistment;
    }

    void setPool(@Nullable PoolProfiles profiles, @Nullable DirectPool direct) {
        pool = direct;
        poolProfiles = profiles;
    }

    boolean hasReadOnlyPool() {
        return pool != null && pool.isReadOnly();
    }

    /** Returns the pool, unless it may route. */
    @Nullable
    DirectPool pool() {
        return pool;
    }

    SessionState session() {
        return session;
    }

    void recordSchema(@Nullable String schema) {
        change(session.withSchema(schema));
    }

    void recordCatalog(@Nullable String catalog) {
        change(session.withCatalog(catalog));
    }

    /** Whether the tenant was chosen on this connection, rather than by the choice of its pool. */
    boolean hasChosenTenant() {
        return hasOwnProfile
                || session.hasSchema()
                || (profile != null && !profile.settings().isEmpty());
    }

    /** Identifies the tenant that the DataSource has chosen. Returns null if that would need a query. */
    @Nullable
    String tenant() {
        if (poolProfiles != null) {
            return "";
        }
        return profile == null ? null : profile.withoutIsolation().toString();
    }

    /** Records that SQL has changed these variables. */
    void recordVariables(Set<String> names) {
        if (names.contains(SessionVariables.SCHEMA)) {
            session = session.withSchema(null).withCatalog(null);
        }
        expectVariables(names);
    }

    /** Records that SQL may change these variables. */
    void expectVariables(Set<String> names) {
        if (names.contains(SessionVariables.SCHEMA)
                || names.contains(SessionVariables.ROLE)
                || !Collections.disjoint(names, enlistment.declaredSettings())) {
            hasOwnProfile = true;
            profile = null;
        }
    }

    /** Records a change of session state by SQL that cannot be repeated. */
    void markSessionModified() {
        change(session.asModified());
    }

    private void change(SessionState changed) {
        if (changed.modified() || !changed.equals(session)) {
            session = changed;
            profile = null;
        }
    }

    Location.@Nullable Found location() {
        return location;
    }

    void recordLocation(Location.Found found) {
        location = found;
    }

    /** Records that the connection has joined a held transaction, as the next one of its pool would. */
    void recordJoin(TransactionId transaction, Location.Found found, SqlRules rules) {
        location = found;
        if (pool != null && profile != null && !session.isSet() && !hasOwnProfile) {
            pool.record(new DirectPool.Join(transaction, found, profile, rules));
        }
    }

    /** Leads to where an earlier connection of the pool has joined. */
    void follow(DirectPool.Join join) {
        location = join.location();
        profile = join.profile();
        profiledIn = join.transaction();
    }

    void recordDefaultIsolation(int level) {
        if (pool != null && !session.modified()) {
            pool.recordIsolation(level);
        }
    }

    /** Inspects the connection of the held transaction that a statement would join, or else {@code own}. */
    <T extends @Nullable Object, E extends Throwable> T inspect(Connection own, Inspection<T, E> inspection) throws E {
        BranchScope scope = BranchScope.current().orElse(null);
        return location != null
                        && profile != null
                        && scope != null
                        && scope.transaction().equals(profiledIn)
                ? location.held().inspect(scope.transaction(), profile, own, inspection)
                : inspection.apply(own);
    }

    /** Returns the session's profile, which {@code query} reads at most once per transaction and state. */
    SessionProfile profile(TransactionId transaction, BorrowedConnection.Work<SessionProfile> query)
            throws SQLException {
        SessionProfile known = transaction.equals(profiledIn) ? profile : null;
        if (known == null) {
            known = poolProfiles == null || session.modified() || hasOwnProfile
                    ? query.run()
                    : poolProfiles.get(transaction, session, query);
            profile = known;
            profiledIn = transaction;
        }
        return known;
    }

    /** Repeats the application's choice of catalog and schema on a replacement. */
    void applyTo(BorrowedConnection replacement) throws SQLException {
        if (session.catalog() != null) {
            replacement.setCatalog(session.catalog());
        }
        if (session.schema() != null) {
            replacement.setSchema(session.schema());
        }
    }

    /** Fails if the DataSource has routed the replacement elsewhere. */
    void requireSame(Connection replacement) throws SQLException {
        if (poolProfiles != null || location == null) {
            return;
        }
        ConnectionMetadata now = enlistment.metadata(replacement);
        boolean same = (profile == null || session.modified())
                ? now.database().sharesOriginWith(location.metadata().database())
                : now.database().server().equals(location.metadata().database().server())
                        && enlistment
                                .driver(replacement)
                                .profile(replacement)
                                .withSettings(enlistment.readDeclaredSettings(replacement))
                                .hasSameTenant(profile);
        if (!same) {
            throw new SQLException(
                    "A conversation has taken over this connection, and its DataSource now leads to another"
                            + " database or schema, or to another tenant. Keep the routing key until the connection is closed, or get a new connection."
                            + " With JPA, set spring.jpa.open-in-view=false");
        }
    }
}
