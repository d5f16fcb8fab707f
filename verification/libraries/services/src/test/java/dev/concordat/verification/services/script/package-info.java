/** The scripts that the comparison with a monolith runs, their generator, and the application code that executes them. */
package dev.concordat.verification.services.script;
