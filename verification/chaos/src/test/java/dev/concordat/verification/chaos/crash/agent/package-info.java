/** The helper that the crash matrix's agent rules call inside the process under test. */
@NullMarked
package dev.concordat.verification.chaos.crash.agent;

import org.jspecify.annotations.NullMarked;
