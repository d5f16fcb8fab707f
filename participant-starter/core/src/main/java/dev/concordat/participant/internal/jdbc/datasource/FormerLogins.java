package dev.concordat.participant.internal.jdbc.datasource;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the phase-two connections of database users that the application's pools no longer use, for example after a
 * secrets manager rotated the user name. They are kept until the server rejects the login. Branches that are still
 * prepared under that user are then reported through the new user's connections, with the required GRANT.
 */
final class FormerLogins {

    private static final Logger LOG = LoggerFactory.getLogger(FormerLogins.class);
    private static final String INVALID_AUTHORIZATION = "28";
    private static final int MAX_CAUSES = 10;

    /** Limits the previous logins per DataSource, so that frequent rotation does not accumulate pools. */
    private static final int MOST = 8;

    private FormerLogins() {}

    /** Returns the members of each DataSource whose current user differs from the users of all its members. */
    static List<List<Member>> strange(List<Member> members) {
        return byDataSource(members).stream()
                .filter(ofOne ->
                        ofOne.stream().allMatch(member -> member.connections().hasAnotherLogin()))
                .toList();
    }

    private static List<List<Member>> byDataSource(List<Member> members) {
        IdentityHashMap<DataSource, List<Member>> found = new IdentityHashMap<>();
        members.forEach(member -> found.computeIfAbsent(member.connections().plain(), none -> new ArrayList<>())
                .add(member));
        return List.copyOf(found.values());
    }

    /** Returns the members with a previous login that the server rejects or that exceeds the limit. */
    static List<Member> retired(List<Member> members) {
        List<Member> retired = new ArrayList<>();
        for (List<Member> ofOne : byDataSource(members)) {
            List<Member> former = ofOne.stream()
                    .filter(member -> member.connections().isFormerLogin())
                    .toList();
            for (Member member : former) {
                if (former.indexOf(member) < former.size() - MOST || isLetInNoMore(member)) {
                    retired.add(member);
                }
            }
        }
        return retired;
    }

    private static boolean isLetInNoMore(Member member) {
        try {
            member.database().introduce();
            return false;
        } catch (SQLException e) {
            if (!isRefused(e)) {
                return false;
            }
            LOG.warn(
                    "A previous login of a DataSource is no longer accepted. Its unfinished prepared"
                            + " branches will be logged with the GRANT that they need, database={}, problem={}",
                    member.database(),
                    e.toString());
            return true;
        }
    }

    private static boolean isRefused(SQLException thrown) {
        Throwable cause = thrown;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            if (cause instanceof SQLException sql
                    && String.valueOf(sql.getSQLState()).startsWith(INVALID_AUTHORIZATION)) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }
}
