/** Tests that run the code and commands of the documentation and check its generated tables. */
@NullMarked
package dev.concordat.verification.guide;

import org.jspecify.annotations.NullMarked;
