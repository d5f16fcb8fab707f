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

    private static final String STANDING = "select session_user";
    private static final String MEMBER = "'MEMBER'";

    private final ScriptedDatabase phaseTwo = new ScriptedDatabase("app");
    private final PrepareRole owners = new PrepareRole(phaseTwo, () -> 0);

    PrepareRoleTest() {
        is("app", "app", false);
    }

    private void is(String session, String current, boolean superuser) {
        phaseTwo.answers(STANDING, "session,current,superuser", new Object[] {session, current, superuser});
    }

    @Test
    void resetsAnyRoleThatTheApplicationSet() throws SQLException {
        assertThat(owners.roleFor("app").sql(null))
                .isEqualTo("set local session authorization default; set local role none; ");
    }

    @Test
    void restoresTheRoleThatThePoolSets() throws SQLException {
        is("the \"app\"", "owner", false);

        assertThat(owners.roleFor("app").sql(null))
                .isEqualTo("set local session authorization \"the \"\"app\"\"\"; set local role \"owner\"; ");
    }

    @Test
    void loginIsQueriedOnceUntilRolesMayHaveChanged() throws SQLException {
        owners.roleFor("app");
        owners.roleFor("app");
        assertThat(phaseTwo.sent()).hasSize(1);

        owners.forget();
        owners.roleFor("app");

        assertThat(phaseTwo.sent()).hasSize(2);
    }

    @Test
    void anotherLoginMayPrepareIfPhaseTwoIsOneOfItsMembers() throws SQLException {
        phaseTwo.says(MEMBER, true);
        assertThat(owners.roleFor("other").sql(null)).contains("set local role none");

        phaseTwo.says(MEMBER, false);

        assertThatThrownBy(() -> owners.roleFor("third"))
                .isInstanceOf(PrepareRole.UnfinishableException.class)
                .hasMessageContaining("GRANT third TO app");
    }

    @Test
    void superuserOrExplicitRoleNeedsNoMembership() throws SQLException {
        phaseTwo.says(MEMBER, false);
        is("app", "app", true);
        assertThat(owners.roleFor("other").sql(null)).isNotEmpty();

        owners.forget();
        is("app", "owner", false);

        assertThat(owners.roleFor("other").sql(null)).contains("\"owner\"");
        assertThat(owners.roleFor(null).sql(null)).isNotEmpty();
    }

    @Test
    void unchangedSessionAuthorizationIsNotRestored() {
        PrepareRole.PutBack putBack = new PrepareRole.PutBack("app", "session; ", "role; ");

        assertThat(putBack.sql("app")).isEqualTo("role; ");
        assertThat(putBack.sql("tenant")).isEqualTo("session; role; ");
        assertThat(putBack.sql(null)).as("nothing is reported").isEqualTo("session; role; ");
        assertThat(new PrepareRole.PutBack(null, "session; ", "role; ").sql("app"))
                .as("the login is unknown")
                .isEqualTo("session; role; ");
    }

    @Test
    void matchingAuthorizationOnlyRestoresTheRole() throws SQLException {
        assertThat(owners.roleFor("app").sql("app")).isEqualTo("set local role none; ");

        owners.forget();
        is("tenant", "tenant", false);

        assertThat(owners.roleFor("app").sql("tenant")).isEqualTo("set local role none; ");
    }

    @Test
    void membershipIsQueriedOnce() throws SQLException {
        phaseTwo.says(MEMBER, true);

        owners.roleFor("other");
        owners.roleFor("other");

        assertThat(phaseTwo.sent().stream().filter(sql -> sql.contains(MEMBER))).hasSize(1);
    }
}
