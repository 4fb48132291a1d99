@echo off
rem Runs Maven on Windows, with the JDK of JAVA_HOME or of PATH. Without an mvn on PATH, it fetches the Maven of
rem .mvn\maven.sha512 into the folder metastore of LOCALAPPDATA: from Apache's archive, or from the Maven repository
rem at MVNW_REPOURL. That takes curl, certutil and tar, which are part of Windows 10 and later.
setlocal

for %%m in (mvn.cmd) do set "mvnw_maven=%%~$PATH:m"
if defined mvnw_maven goto run

for /f "usebackq tokens=1,2" %%a in ("%~dp0.mvn\maven.sha512") do (
  set "mvnw_checksum=%%a"
  set "mvnw_archive=%%b"
)
set "mvnw_name=%mvnw_archive:-bin.tar.gz=%"
set "mvnw_version=%mvnw_name:apache-maven-=%"
set "mvnw_cache=%LOCALAPPDATA%\metastore"
set "mvnw_maven=%mvnw_cache%\%mvnw_name%\bin\mvn.cmd"
if exist "%mvnw_maven%" goto run

set "mvnw_url=https://archive.apache.org/dist/maven/maven-%mvnw_version:~0,1%/%mvnw_version%/binaries"
if defined MVNW_REPOURL set "mvnw_url=%MVNW_REPOURL%/org/apache/maven/apache-maven/%mvnw_version%"
set "mvnw_work=%mvnw_cache%\fetch.%RANDOM%"
rem By their full names, because the tar of Git for Windows takes a drive letter for a host.
set "mvnw_tools=%SystemRoot%\System32"
echo mvnw: fetching Maven %mvnw_version% into "%mvnw_cache%" ... 1>&2

set "mvnw_problem=cannot fetch %mvnw_archive%. Set MVNW_REPOURL to a Maven repository that has it."
mkdir "%mvnw_work%"
"%mvnw_tools%\curl.exe" --fail --silent --show-error --location --connect-timeout 30 --speed-time 60 --output "%mvnw_work%\%mvnw_archive%" "%mvnw_url%/%mvnw_archive%"
if errorlevel 1 goto fail

set "mvnw_problem=%mvnw_archive% does not have the checksum in .mvn\maven.sha512. Try again."
"%mvnw_tools%\certutil.exe" -hashfile "%mvnw_work%\%mvnw_archive%" SHA512 | "%mvnw_tools%\find.exe" /i "%mvnw_checksum%" >nul
if errorlevel 1 goto fail

set "mvnw_problem=cannot unpack %mvnw_archive%. Delete that folder, and check the free space."
"%mvnw_tools%\tar.exe" -xzf "%mvnw_work%\%mvnw_archive%" -C "%mvnw_work%"
if errorlevel 1 goto fail
rem The folder gets its name only when it is complete. Another mvnw may have been faster.
if not exist "%mvnw_cache%\%mvnw_name%" move "%mvnw_work%\%mvnw_name%" "%mvnw_cache%" >nul
if not exist "%mvnw_maven%" goto fail
rmdir /s /q "%mvnw_work%"

:run
call "%mvnw_maven%" %*
exit /b %ERRORLEVEL%

:fail
rmdir /s /q "%mvnw_work%"
echo mvnw: %mvnw_problem% 1>&2
echo Or install Maven 3.10 or later from https://maven.apache.org. 1>&2
exit /b 1
