/** Tests of the test kit, written as an application writes its own. */
@NullMarked
package dev.concordat.verification.kit;

import org.jspecify.annotations.NullMarked;
