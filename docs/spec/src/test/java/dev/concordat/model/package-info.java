/**
 * Tests that run the model checker on docs/spec and keep the model, the documentation and the code consistent.
 *
 * <p>A new action needs a line in {@code Next} and a row in actions.txt. A new property needs an entry in
 * {@code Property} and a broken rule. A new broken rule needs a use of {@code Breaks} and an entry in
 * {@code ModelMutant}. Safety checks use symmetry and view reduction.
 */
@NullMarked
package dev.concordat.model;

import org.jspecify.annotations.NullMarked;
