/** Tests of sagas across services. */
@NullMarked
package dev.concordat.verification.sagas;

import org.jspecify.annotations.NullMarked;
