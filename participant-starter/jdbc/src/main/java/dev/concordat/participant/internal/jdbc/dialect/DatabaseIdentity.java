package dev.concordat.participant.internal.jdbc.dialect;

import dev.concordat.protocol.internal.Sha256;
import java.math.BigInteger;

/**
 * Identifies a database in a running server, whatever the names by which it is reached: two connections with equal identities
 * see the same prepared transactions. {@code server} and {@code oid} are its <em>origin</em>. The origin survives a restart and
 * a failover, but every physical copy shares it: a standby as well as a clone.
 *
 * @param server an id of the data that its dialect chooses; begins with {@code started } if there is no lasting one
 * @param oid the database's, in the server
 * @param started distinguishes copies: the start time of the server, or a hash of its location
 * @param tag a short name of the origin, the same wherever it is computed: branches of a service with several databases
 *     carry it, so that a commit or abort finds its database. It begins with a letter, since calls are numbered. Two databases
 *     may have the same tag, however unlikely that is
 * @param cloneTag the same for the whole identity, used where the origin is ambiguous; changes when the server restarts
 */
public record DatabaseIdentity(String server, long oid, long started, String tag, String cloneTag) {

    private static final int TAG_LENGTH = 6;
    private static final String TAG_PREFIX = "d";

    /** Computes the tags once per metadata query, because each needs a digest and callbacks are frequent. */
    public DatabaseIdentity(String server, long oid, long started) {
        this(server, oid, started, tag(server + "/" + oid), tag(server + "/" + oid + "/" + started));
    }

    /** Whether the other is this database, the same before or after a restart, a standby of it or a clone. */
    public boolean sharesOriginWith(DatabaseIdentity other) {
        return oid == other.oid && server.equals(other.server);
    }

    /** Whether {@code primary} is this database after a restart or a failover. No session of this one can commit a branch then. */
    public boolean isReplacedBy(DatabaseIdentity primary) {
        return started != primary.started && (sharesOriginWith(primary) || (!hasStableTag() && oid == primary.oid));
    }

    /** Whether the tag survives a restart; it does not where the role may not read the system identifier. */
    public boolean hasStableTag() {
        return !server.startsWith("started ");
    }

    /** Whether this is the same database on the same server, as it was known before it had a lasting id. */
    public boolean isProvisionalFor(DatabaseIdentity other) {
        return !hasStableTag() && oid == other.oid && started == other.started;
    }

    /** Returns a key that is equal for all databases of one running server. */
    public String serverProcessKey() {
        return server + "/" + started;
    }

    private static String tag(String text) {
        byte[] digest = Sha256.of(text);
        return TAG_PREFIX
                + new BigInteger(1, digest).toString(Character.MAX_RADIX).substring(0, TAG_LENGTH - 1);
    }

    /** Whether the text has the form of a tag, which call numbers never have. */
    public static boolean mayBeTag(String name) {
        return name.length() == TAG_LENGTH && name.startsWith(TAG_PREFIX);
    }
}
