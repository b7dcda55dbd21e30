@echo off
rem Runs Banyan on Windows, from the jars in lib. The JVM options are those of the shell script "banyan", which explains them.
rem
rem   JAVA_HOME          the Java to use (default: the java.exe on the PATH)
rem   BANYAN_JAVA_OPTS   additional JVM options, separated by spaces; they override the default collector and heap size
rem
rem Paths and arguments may contain special characters. They are therefore expanded only between quotes, outside parenthesized blocks, and without
rem delayed expansion. This script's variables have the prefix _b_ to avoid name clashes, because Java and the programs that it starts inherit them.
setlocal EnableExtensions DisableDelayedExpansion
set "ERRORLEVEL="

set "_b_home=%~dp0"
set "_b_home=%_b_home:~0,-1%"
rem If the directory is the root of a drive, end it with a dot. A trailing backslash would escape the closing quote of an argument.
if "%_b_home:~-1%"==":" set "_b_home=%_b_home%\."
if not exist "%_b_home%\lib\" goto no_jars

rem ---- Java

set "_b_remedy=install Java 25 or newer, or set JAVA_HOME to one"
set "_b_java="
set "_b_version="
if not defined JAVA_HOME goto search_path
set "_b_java=%JAVA_HOME:"=%"
set "_b_java=%_b_java%\bin\java.exe"
if not exist "%_b_java%" goto bad_java_home
goto read_version

:search_path
for %%j in (java.exe) do set "_b_java=%%~$PATH:j"
if not defined _b_java goto no_java

:read_version
set "_b_release=%_b_java:~0,-8%..\release"
if not exist "%_b_release%" goto ask_version
for /f "usebackq tokens=1,2 delims==" %%a in ("%_b_release%") do if "%%a"=="JAVA_VERSION" set _b_version=%%b
if defined _b_version goto check_version

:ask_version
rem Ask Java for its version. Some installers put a wrapper for java.exe on the PATH, and the wrapper's directory has no release file.
for /f "tokens=2,4" %%a in ('call "%_b_java%" -fullversion 2^>^&1') do if "%%a"=="full" set _b_version=%%b
if not defined _b_version goto unknown_java

:check_version
set "_b_version=%_b_version:"=%"
for /f "delims=.+-" %%a in ("%_b_version%") do set "_b_major=%%a"
if %_b_major% LSS 25 goto old_java

rem ---- the options of the JVM

set "_b_collector=-XX:+UseSerialGC"
set "_b_heap="
set "_b_warnings=-Xlog:disable -Xlog:all=warning:stderr -Xlog:cds*=off:stderr"
set "_b_brief=-XX:Tier4InvocationThreshold=100000 -XX:Tier4MinInvocationThreshold=20000 -XX:Tier4CompileThreshold=200000 -XX:Tier4BackEdgeThreshold=400000"
set "_b_scale=-XX:CompileCommand=CompileThresholdScaling"
set "_b_compiler=-XX:CompileCommand=quiet"
set "_b_compiler=%_b_compiler% %_b_scale%,sun.security.provider.SHA2::implCompress,0.01"
set "_b_compiler=%_b_compiler% %_b_scale%,sun.security.provider.DigestBase::engineUpdate,0.01"
set "_b_compiler=%_b_compiler% %_b_scale%,sun.security.provider.DigestBase::implCompressMultiBlock,0.01"
set "_b_compiler=%_b_compiler% %_b_scale%,com.sun.crypto.provider.GHASH::update,0.01"
set "_b_compiler=%_b_compiler% %_b_scale%,com.sun.crypto.provider.CounterMode::crypt,0.01"
set "_b_brief=%_b_brief% %_b_compiler%"
set "_b_compiler=%_b_compiler% -XX:Tier4InvocationThreshold=20000 -XX:Tier4MinInvocationThreshold=2400 -XX:Tier4CompileThreshold=60000"
set "_b_compiler=%_b_compiler% -XX:Tier3InvocationThreshold=100"
set "_b_compiler=%_b_compiler% %_b_scale%,dev.banyan.overlay.engine.live.*::*,0.1 %_b_scale%,dev.banyan.overlay.topic.*::*,0.1"
set "_b_lasting=-XX:C1MaxInlineSize=8 -XX:C1MaxInlineLevel=3 -XX:MaxInlineLevel=2 -XX:FreqInlineSize=70 -XX:InlineSmallCode=500"
set "_b_lasting=%_b_lasting% -Dio.netty.jfr.enabled=false -Dio.netty.leakDetection.samplingInterval=4096"
set "_b_lasting=%_b_lasting% -XX:+UnlockDiagnosticVMOptions -XX:AsyncDeflationInterval=5000"

set "_b_command=%~1"
if "%_b_command%"=="receive" set "_b_command=node"
set "_b_tuning=-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=4 -XX:-UsePerfData"
if "%_b_command%"=="node" set "_b_tuning=%_b_compiler% %_b_lasting%"
if "%_b_command%"=="node" set "_b_heap=-Xms36m -XX:NewSize=8m"
if "%_b_command%"=="demo" set "_b_tuning=%_b_brief% %_b_lasting% -XX:MetaspaceSize=128m"
if "%_b_command%"=="get" set "_b_tuning=%_b_brief%"
if "%_b_command%"=="store" set "_b_tuning=%_b_brief%"
for %%c in (send deploy image) do if "%_b_command%"=="%%c" set "_b_tuning=%_b_brief%"
if "%_b_command%"=="simulate" set "_b_tuning=-XX:-UseAdaptiveSizePolicy"
if "%_b_command%"=="simulate" set "_b_collector=-XX:+UseParallelGC"
if "%_b_command%"=="simulate" set "_b_heap=-Xmx6g"

rem The user's options replace ours, because the JVM refuses to start with two collectors, or with an initial heap above the maximum.
set "_b_given=."
if defined JAVA_TOOL_OPTIONS set "_b_given=%_b_given% %JAVA_TOOL_OPTIONS:"=%"
if defined JDK_JAVA_OPTIONS set "_b_given=%_b_given% %JDK_JAVA_OPTIONS:"=%"
if defined _JAVA_OPTIONS set "_b_given=%_b_given% %_JAVA_OPTIONS:"=%"
if defined BANYAN_JAVA_OPTS set "_b_given=%_b_given% %BANYAN_JAVA_OPTS:"=%"
if not "%_b_given:+UseSerialGC=%"=="%_b_given%" set "_b_collector="
if not "%_b_given:+UseParallelGC=%"=="%_b_given%" set "_b_collector="
if not "%_b_given:+UseG1GC=%"=="%_b_given%" set "_b_collector="
if not "%_b_given:+UseZGC=%"=="%_b_given%" set "_b_collector="
if not "%_b_given:+UseShenandoahGC=%"=="%_b_given%" set "_b_collector="
if not "%_b_given:-Xm=%"=="%_b_given%" set "_b_heap="
if not "%_b_given:HeapSize=%"=="%_b_given%" set "_b_heap="
if not "%_b_given:MaxRAM=%"=="%_b_given%" set "_b_heap="
if not "%_b_given:-Xlog=%"=="%_b_given%" set "_b_warnings="
set "_b_options=%_b_warnings% %_b_collector% %_b_heap% %_b_tuning%"
set "_b_options=%_b_options% --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED"

set "_b_node="
if exist "%_b_home%\conf\node.conf" set _b_node="-Dbanyan.node=%_b_home%\conf\node.conf"

rem Also pass the arguments in an environment variable. java.exe converts its arguments to the ANSI code page, which loses other characters,
rem but it reads environment variables as Unicode.
set _b_arguments=%*

"%_b_java%" "-Dbanyan.home=%_b_home%" -Dbanyan.arguments-variable=_b_arguments %_b_node% %_b_options% %BANYAN_JAVA_OPTS% -cp "%_b_home%\lib\*" dev.banyan.server.Main %*
exit /b %ERRORLEVEL%

:no_jars
>&2 echo banyan: "%_b_home%" has no lib directory; run banyan.cmd from the unpacked zip archive, which 'mvn package -DskipTests' builds
exit /b 1

:no_java
>&2 echo banyan: no Java found: JAVA_HOME is not set and no java.exe is on the PATH; %_b_remedy%
exit /b 1

:bad_java_home
>&2 echo banyan: JAVA_HOME is "%_b_java:~0,-13%", which has no bin\java.exe; %_b_remedy%
exit /b 1

:unknown_java
>&2 echo banyan: "%_b_java%" does not report its version; %_b_remedy%
exit /b 1

:old_java
>&2 echo banyan: Java %_b_version% in "%_b_java%" is too old; %_b_remedy%
exit /b 1
