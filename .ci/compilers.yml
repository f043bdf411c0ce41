# The compilers of the committed binaries. Other versions give other bytes. To put them on the PATH of a Linux on x86-64:
#   micromamba create -y -p /tmp/compilers -f .ci/compilers.yml && export PATH=$PATH:/tmp/compilers/bin
channels: [conda-forge]
dependencies:
  - gcc_impl_linux-64=16.2.0=h9891192_7
  - binutils_impl_linux-64=2.46.1
  - sysroot_linux-64=2.34
  - kernel-headers_linux-64=5.14.0
  - gcc_impl_linux-aarch64=15.2.0=hc3a4549_18
  - binutils_impl_linux-aarch64=2.45.1
  - sysroot_linux-aarch64=2.34
  - kernel-headers_linux-aarch64=5.14.0
