package dev.concordat.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

class CompilerDirectivesTest {

    @Test
    void jvmAcceptsTheDirectives() throws JMException {
        try {
            CompilerDirectives.install();

            assertThat(diagnosticCommand("compilerDirectivesPrint"))
                    .contains("org/springframework/beans/factory/", "Exclude:true");
        } finally {
            diagnosticCommand("compilerDirectivesClear");
        }
    }

    private static String diagnosticCommand(String name) throws JMException {
        return String.valueOf(ManagementFactory.getPlatformMBeanServer()
                .invoke(new ObjectName("com.sun.management:type=DiagnosticCommand"), name, null, null));
    }
}
