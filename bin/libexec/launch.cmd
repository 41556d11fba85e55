@echo off
rem Finds Java, and leaves the command for a program in the variable launch_java. The batch files in bin call this file
rem with the name of a program in the file "programs". Unlike the shell scripts, it does not tune the JVM to the machine.
rem Windows ignores the case of variables, so their names must not begin like those that configure Pharos.

for %%d in ("%~dp0..\..") do set "launch_root=%%~fd"
set "launch_main="
call :find_program %1
if not defined launch_main call :find_program cli

rem With a full path, a java.exe in the current directory cannot run.
set "launch_exe="
for %%j in (java.exe) do set "launch_exe=%%~$PATH:j"
if not defined JAVA_HOME goto check_version
set "launch_exe=%JAVA_HOME:"=%\bin\java.exe"
if exist "%launch_exe%" goto check_version
echo %launch_tool%: cannot find "%launch_exe%": set JAVA_HOME to the directory of a JDK 17 or later, or unset it 1>&2
exit /b 1
:check_version
set "launch_major=0"
if defined launch_exe for /f "tokens=2 delims=.+- " %%v in ('call "%launch_exe%" --full-version') do set "launch_major=%%v"
if %launch_major% geq 17 goto find_jar
echo %launch_tool%: cannot find Java 17 or later in JAVA_HOME or PATH: install a JDK, or set JAVA_HOME 1>&2
exit /b 1

:find_jar
set "launch_lib=%launch_root%\lib"
if exist "%launch_lib%" goto choose_jar
set "launch_lib=%launch_root%\target\distribution\lib"
"%launch_exe%" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "%~dp0BuildSourceTree.java" "%launch_root%" %launch_tool% %launch_module% <nul
if errorlevel 1 exit /b 1
:choose_jar
set "launch_jar="
for /f "delims=" %%j in ('dir /b "%launch_lib%\pharos-%launch_module%-*.jar"') do set "launch_jar=%launch_lib%\%%j"
if defined launch_jar goto choose_options
echo %launch_tool%: cannot find pharos-%launch_module%-*.jar: unpack the distribution again 1>&2
exit /b 1

:choose_options
set launch_java="%launch_exe%" -Djdk.console=java.base
if %launch_major% geq 24 set "launch_option_files=java24 %launch_option_files%"
for %%f in (jvm %launch_option_files%) do call :add_options %%f
if "%launch_module%"=="server" call :add_heap
set launch_java=%launch_java% -Dpharos.arguments-variable=launch_arguments %PHAROS_JAVA_OPTS% -cp "%launch_jar%" %launch_main%
exit /b 0

:find_program
set "launch_programs=%launch_root%\bin\libexec\programs"
for /f "usebackq eol=# tokens=1-4,*" %%a in ("%launch_programs%") do if "%%a"=="%~1" call :choose_program %%b %%c "%%e"
exit /b

:choose_program
set "launch_module=%1"
set "launch_main=%2"
set "launch_option_files=%~3"
exit /b

:add_options
set launch_java=%launch_java% "@%launch_root%\bin\libexec\%1.options"
exit /b

rem The smallest default heap, with three times as much for responses and the buffers of connections.
:add_heap
set "launch_size=384m"
if defined PHAROS_HEAP set "launch_size=%PHAROS_HEAP%"
set /a "launch_direct=3*%launch_size:~0,-1%"
set launch_java=%launch_java% -Xmx%launch_size% -XX:MaxDirectMemorySize=%launch_direct%%launch_size:~-1%
exit /b
