package dev.concordat.participant.internal.jdbc.postgresql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.testapp.ScriptedDatabase;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/**
 * Tests that PREPARE runs under phase two's role, because phase two must be able to finish the prepared transaction.
 */
class PrepareRoleTest {

    private static final String ROLES_QUERY = "select session_user";
    private static final String MEMBER = "'MEMBER'";

    private final ScriptedDatabase phaseTwo = new ScriptedDatabase("app");
    private final PrepareRole owners = new PrepareRole(phaseTwo, () -> 0);

    PrepareRoleTest() {
        givenRoles("app", "app", false);
    }

    private void givenRoles(String session, String current, boolean superuser) {
        phaseTwo.returnRows(ROLES_QUERY, "session,current,superuser", new Object[] {session, current, superuser});
    }

    @Test
    void resetsAnyRoleThatTheApplicationSet() throws SQLException {
        assertThat(owners.resetFor("app").sql(null))
                .isEqualTo("set local session authorization default; set local role none; ");
    }

    @Test
    void restoresTheRoleThatThePoolSets() throws SQLException {
        givenRoles("the \"app\"", "owner", false);

        assertThat(owners.resetFor("app").sql(null))
                .isEqualTo("set local session authorization \"the \"\"app\"\"\"; set local role \"owner\"; ");
    }

    @Test
    void loginIsQueriedOnceUntilRolesMayHaveChanged() throws SQLException {
        owners.resetFor("app");
        owners.resetFor("app");
        assertThat(phaseTwo.sent()).hasSize(1);

        owners.clearCache();
        owners.resetFor("app");

        assertThat(phaseTwo.sent()).hasSize(2);
    }

    @Test
    void anotherLoginMayPrepareIfPhaseTwoIsOneOfItsMembers() throws SQLException {
        phaseTwo.returnValue(MEMBER, true);
        assertThat(owners.resetFor("other").sql(null)).contains("set local role none");

        phaseTwo.returnValue(MEMBER, false);

        assertThatThrownBy(() -> owners.resetFor("third"))
                .isInstanceOf(PrepareRole.UnfinishableException.class)
                .hasMessageContaining("GRANT third TO app");
    }

    @Test
    void superuserOrExplicitRoleNeedsNoMembership() throws SQLException {
        phaseTwo.returnValue(MEMBER, false);
        givenRoles("app", "app", true);
        assertThat(owners.resetFor("other").sql(null)).isNotEmpty();

        owners.clearCache();
        givenRoles("app", "owner", false);

        assertThat(owners.resetFor("other").sql(null)).contains("\"owner\"");
        assertThat(owners.resetFor(null).sql(null)).isNotEmpty();
    }

    @Test
    void unchangedSessionAuthorizationIsNotRestored() {
        PrepareRole.RoleReset roleReset = new PrepareRole.RoleReset("app", "session; ", "role; ");

        assertThat(roleReset.sql("app")).isEqualTo("role; ");
        assertThat(roleReset.sql("tenant")).isEqualTo("session; role; ");
        assertThat(roleReset.sql(null)).as("nothing is reported").isEqualTo("session; role; ");
        assertThat(new PrepareRole.RoleReset(null, "session; ", "role; ").sql("app"))
                .as("the login is unknown")
                .isEqualTo("session; role; ");
    }

    @Test
    void matchingAuthorizationOnlyRestoresTheRole() throws SQLException {
        assertThat(owners.resetFor("app").sql("app")).isEqualTo("set local role none; ");

        owners.clearCache();
        givenRoles("tenant", "tenant", false);

        assertThat(owners.resetFor("app").sql("tenant")).isEqualTo("set local role none; ");
    }

    @Test
    void membershipIsQueriedOnce() throws SQLException {
        phaseTwo.returnValue(MEMBER, true);

        owners.resetFor("other");
        owners.resetFor("other");

        assertThat(phaseTwo.sent().stream().filter(sql -> sql.contains(MEMBER))).hasSize(1);
    }
}
